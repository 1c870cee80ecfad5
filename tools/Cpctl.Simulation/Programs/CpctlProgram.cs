using System.Runtime.CompilerServices;
using Cpctl.Agent.Platform;
using Cpctl.Cli.Agent;
using Cpctl.Cli.Operator;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;
using Cpctl.Updates.Verification;

namespace Cpctl.Simulation.Programs;

/// <summary>Runs the product's own code as a simulated process.</summary>
internal static class CpctlProgram
{
    /// <summary>Runs <c>cpctl agent</c> or <c>cpctl operator</c>.</summary>
    public static async Task<int> RunAsync(SimulatedProcess process, Container container)
    {
        var services = Services(process, new ProcessLog(process)) with
        {
            Host = new SimulatedHost(process) { Variables = container.Environment },

            // The models run no test pods, so a verification finds no problem.
            Updates = usual => usual with { Verify = _ => Task.FromResult<IReadOnlyList<CheckResult>>([]) },
        };
        switch (container.Arguments)
        {
            case [.., "agent"]:
                await AgentProcess.RunAsync(services, process.Stopping);
                return 0;
            case [.., "operator"]:
                await OperatorProcess.RunAsync(services, process.Stopping);
                return 0;
            default:
                process.World.Violate("not modelled", string.Join(' ', container.Arguments));
                return 1;
        }
    }

    /// <summary>Also makes every seam that of the process, for the rest of the calling async method.</summary>
    public static CliServices Services(SimulatedProcess process, TextWriter output)
    {
        // Code that lacks a seam then finds no real program, such as systemctl.
        Environment.SetEnvironmentVariable("PATH", process.World.Root);
        SimulatedNetwork.Enter(process);
        AgentHost.Current = new SimulatedAgentHost(process);
        var console = new CliConsole(TextReader.Null, output, output, inIsTerminal: false, outIsTerminal: false, errorIsTerminal: false)
        {
            OpenInput = () => Stream.Null,
            OpenOutput = () => Stream.Null,
        };
        return new CliServices(console, process.Time, new SimulatedHost(process), process.Paths) { TrimMemory = _ => null };
    }

    /// <summary>The controllers' meter is static, so each simulated process would record the measurements of all the others.</summary>
    [ModuleInitializer]
    internal static void DisableMeters() => AppContext.SetSwitch("System.Diagnostics.Metrics.Meter.IsSupported", isEnabled: false);
}
