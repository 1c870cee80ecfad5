using System.CommandLine;
using Cpctl.Adoption.Nodes;
using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Repair;
using Cpctl.Cli.Services;
using Cpctl.Machines.Service;

namespace Cpctl.Cli.Agent;

/// <summary><c>cpctl machine</c>: hidden commands that systemd runs on the host on behalf of the node's agent.</summary>
internal static class MachineCommand
{
    public static Command Create(CliServices services)
    {
        var serve = new Command("serve", "Configures and reboots the machine as the agent asks.") { Hidden = true };
        serve.SetAction((_, cancellationToken) => ServeAsync(services, cancellationToken));
        var shutdown = new Command("shutdown", "Waits until the agent has handed the node's work to other nodes.") { Hidden = true };
        shutdown.SetAction((_, cancellationToken) => ShutDownAsync(services, cancellationToken));
        var repair = new Command("repair", "Repairs the node's units, and brings a lost agent back.") { Hidden = true };
        repair.SetAction((_, cancellationToken) => RepairAsync(services, cancellationToken));
        var task = new Command("task", "Adopts this node, or returns it to kubeadm.") { Hidden = true };
        task.SetAction((_, cancellationToken) => new NodeTaskSystemdUnit(services).ServeAsync(services.Console.Error, cancellationToken));
        var pod = new Command("task-pod", "Brings a task from a pod to its host.") { Hidden = true };
        pod.SetAction((_, cancellationToken) => TaskPodProgram.RunAsync(services, services.Console.Out, cancellationToken));
        return new Command("machine", "Runs in units of systemd; not for interactive use.")
        {
            Hidden = true,
            Subcommands = { serve, shutdown, repair, task, pod },
        };
    }

    private static async Task ServeAsync(CliServices services, CancellationToken cancellationToken)
    {
        try
        {
            await MachineServiceHeartbeatWriter.RunAsync(
                services.Paths,
                progress => MachineService.RunAsync(services.Paths, services.Console.Error, progress, services.Time, cancellationToken),
                services.Time
            );
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ignore the cancellation: systemd is stopping the unit, which is not a failure.
        }
    }

    private static async Task<int> RepairAsync(CliServices services, CancellationToken cancellationToken)
    {
        if (!services.Host.IsRoot)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "the node can't be repaired",
                "its files belong to root",
                "Run the command as root."
            );
        }

        var problems = await new HostRepair(services, services.Console.Error.WriteLine).RunAsync(cancellationToken);
        foreach (var problem in problems)
            await services.Console.Error.WriteLineAsync(problem);

        return (int)(problems.Count == 0 ? ExitCode.Done : ExitCode.Failed);
    }

    private static async Task ShutDownAsync(CliServices services, CancellationToken cancellationToken)
    {
        using var agent = new AgentSocketClient(services.Paths);
        await agent.ShutDownAsync(services.Time, cancellationToken);
    }
}
