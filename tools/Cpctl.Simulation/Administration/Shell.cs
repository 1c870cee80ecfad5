using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cli;
using Cpctl.Cli.Services;
using Cpctl.KubeClient;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;
using Cpctl.Simulation.Networking;
using Cpctl.Simulation.Programs;

namespace Cpctl.Simulation.Administration;

/// <summary>Runs the administrator's commands as root on a machine. A command that outlasts its limit is killed.</summary>
internal static class Shell
{
    private static readonly TimeSpan CommandLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan InstallLimit = TimeSpan.FromMinutes(10);

    /// <summary>Whether a health check from one machine finds a ready API server on another.</summary>
    public static bool FindsApi(Machine from, Machine to) =>
        SimulatedNetwork.Find(from, to.Address.ToString(), ComponentPorts.ApiServer)?.Server is ApiServer { IsReady: true };

    /// <summary>Runs a real cpctl command.</summary>
    public static Task<Outcome> CpctlAsync(Machine? machine, params string[] arguments) =>
        RunAsync(
            machine,
            $"cpctl-{arguments[0]}",
            arguments[0] is "bootstrap" or "join" or "restore" ? InstallLimit : CommandLimit,
            (services, token) => CommandLineRunner.RunAsync(arguments, services, token)
        );

    /// <summary>Uses the API with the machine's admin.conf, as kubectl does.</summary>
    public static Task<Outcome> KubectlAsync(Machine? machine, Func<IKubernetesClient, CancellationToken, Task> use) =>
        RunAsync(machine, "kubectl", CommandLimit, async (services, token) =>
        {
            try
            {
                using var api = ClusterConnection.Open(services, ClusterTarget.WithoutHome);
                await use(api, token);
                return 0;
            }
            catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException or CpctlException)
            {
                await services.Console.Error.WriteLineAsync($"error: {e.Message}");
                return 1;
            }
        });

    private static async Task<Outcome> RunAsync(
        Machine? machine,
        string name,
        TimeSpan limit,
        Func<CliServices, CancellationToken, Task<int>> run
    )
    {
        if (machine is not { IsOn: true })
            return new Outcome(1, ["error: no suitable machine is on"]);

        List<string> lines = [];
        var started = machine.Start(name, async process =>
        {
            await using var output = new ProcessLog(process, lines);
            return await run(CpctlProgram.Services(process, output), process.Stopping);
        });
        await using var deadline = machine.World.Clock.CreateTimer(_ => started.Kill(), null, limit, Timeout.InfiniteTimeSpan);
        var exitCode = await started.Ended;
        return new Outcome(exitCode, lines.Count > 0 ? [.. lines] : [.. started.LastLines]);
    }
}

/// <summary>How a command ended, and what it printed.</summary>
internal sealed record Outcome(int ExitCode, IReadOnlyList<string> Lines)
{
    public bool IsDone => ExitCode == 0;

    /// <summary>Returns one line for a story.</summary>
    public string Describe(string action) =>
        IsDone ? action
        : ExitCode == SimulatedProcess.KilledExitCode ? $"{action}: the command was killed"
        : $"{action}: {Lines.FirstOrDefault(line => line.StartsWith("error", StringComparison.Ordinal)) ?? "the command failed"}";

    /// <exception cref="InvalidOperationException">The command failed. The message has the end of its output.</exception>
    public void Require(string action)
    {
        if (!IsDone)
            throw new InvalidOperationException(string.Join('\n', Lines.TakeLast(40).Prepend(Describe(action))));
    }
}
