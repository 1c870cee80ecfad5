using Cpctl.Agent.LocalApi;
using Cpctl.Bootstrap.Repair;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Programs;

namespace Cpctl.Simulation.Hosts;

/// <summary>Runs the product's code of <c>cpctl machine</c>, and models the commands that it calls.</summary>
internal static class HostPrograms
{
    public static async Task<int> RepairAsync(SimulatedProcess process)
    {
        // The host has no copy of cpctl until an agent has run.
        if (!File.Exists(process.Paths.AgentLock))
            return 0;

        var services = CpctlProgram.Services(process, new ProcessLog(process));
        return (await new HostRepair(services, process.Log).RunAsync(process.Stopping)).Count;
    }

    public static async Task<int> HandOverAsync(SimulatedProcess process)
    {
        using var agent = new AgentSocketClient(CpctlProgram.Services(process, new ProcessLog(process)).Paths);
        await agent.ShutDownAsync(process.Time, process.Stopping);
        return 0;
    }

    public static async Task<int> ServeAsync(SimulatedProcess process)
    {
        var paths = CpctlProgram.Services(process, new ProcessLog(process)).Paths;
        await MachineServiceHeartbeatWriter.RunAsync(paths, LoopAsync, process.Time);
        return 0;

        async Task LoopAsync(MachineServiceActivity progress)
        {
            // The runner starts each command as "env VARIABLE timeout OPTION LIMIT COMMAND".
            var programs = new HostCommandRunner((_, words, token) => RunAsync(process, [.. words.Skip(4)], token), progress);
            var service = new MachineService(paths, programs, process.Log, process.Time);
            while (MachineJson.Load(paths.MachineRequestFile, MachineJson.Default.MachineServiceRequest) is { } request)
            {
                progress.BeginFileAccess();
                var goesOn = await service.StepAsync(request, process.Stopping);
                service.SaveReport();
                if (!goesOn)
                    await process.World.DelayAsync(1, process.Stopping);
            }
        }
    }

    private static async Task<ProgramRunResult> RunAsync(SimulatedProcess process, string[] command, CancellationToken cancellationToken)
    {
        var packages = process.Machine.Part<Packages>();
        var installs = command.Contains("--only-upgrade", StringComparer.Ordinal) && command[^1] != "--download-only";
        if (installs)
            await process.World.DelayAsync(5, cancellationToken);
        process.Gone.ThrowIfCancellationRequested();
        packages.Installed = installs ? packages.Offered : packages.Installed;
        var (exitCode, output) = command switch
        {
            ["systemctl", .. var arguments] => process.Machine.Systemctl(arguments),
            ["uname", ..] => (0, $"6.12.{packages.Installed}\n"),
            ["apt-get", "upgrade", ..] when packages.Offered > packages.Installed => (
                0,
                $"Inst linux-image-amd64 (6.12.{packages.Offered} Debian-Security:13/stable-security [amd64])\n"
            ),
            ["apt-get", "update" or "upgrade", ..] or ["env", _, "apt-get", "install", ..] or ["apt-mark" or "dpkg", ..] => (0, ""),
            _ => (127, ""),
        };
        if (exitCode == 127)
            process.World.Violate("not modelled", $"{process} runs {string.Join(' ', command)}");
        return new ProgramRunResult(exitCode, output, "");
    }
}

/// <summary>The patch numbers of a machine's kernel package. A new machine has one update pending; raise the offer for another.</summary>
internal sealed class Packages
{
    public int Installed { get; set; }

    public int Offered { get; set; } = 1;
}
