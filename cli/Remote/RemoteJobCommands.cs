using System.CommandLine;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal.Jobs;

namespace Cpctl.Cli.Remote;

/// <summary>The hidden subcommands of <c>cpctl machine</c> that run, on a node, a command forwarded from a user's workstation.</summary>
internal static class RemoteJobCommands
{
    /// <param name="runLine">Parses and runs a command line.</param>
    public static Command AddTo(
        Command machine,
        CliServices services,
        Func<IReadOnlyList<string>, CliServices, CancellationToken, Task<int>> runLine
    )
    {
        var idle = new Command("idle", "Keeps a pod running, so that a workstation can start the relay in it.") { Hidden = true };
        idle.SetAction((_, cancellationToken) => Task.Delay(Timeout.InfiniteTimeSpan, services.Time, cancellationToken));

        var id = new Argument<string>("run");
        var job = new Command("job", "Runs a workstation's command in a unit.") { Hidden = true, Arguments = { id } };
        job.SetAction(
            (parsed, cancellationToken) =>
            {
                var run = new RemoteJobPaths(services.Paths, parsed.GetRequiredValue(id));
                return new RemoteJobServer(services, run, RunAsync).ServeAsync(cancellationToken);

                Task<int> RunAsync(RemoteJobRequest request, CommandStdStreams streams, CancellationToken token)
                {
                    if (request.HasResult)
                        Directory.SetCurrentDirectory(run.Results);
                    return runLine(request.Arguments, ServicesFor(services, request, streams), token);
                }
            }
        );
        machine.Subcommands.Add(idle);
        machine.Subcommands.Add(job);
        machine.Subcommands.Add(CreateRelay(services));
        return machine;
    }

    /// <summary>
    /// Returns the services for a command that a workstation forwarded to this node. The command prints plain text even for a terminal,
    /// because the workstation filters out control characters. It omits the target cluster, which the workstation has already printed.
    /// </summary>
    internal static CliServices ServicesFor(CliServices node, RemoteJobRequest request, CommandStdStreams streams)
    {
        var console = new CliConsole(streams.In, streams.Out, streams.Error, streams.IsTerminal, false, false)
        {
            OpenInput = streams.OpenInput,
            OpenOutput = streams.OpenOutput,
        };
        var zone = TimeZoneInfo.TryFindSystemTimeZoneById(request.TimeZone, out var known)
            ? known
            : TimeZoneInfo.CreateCustomTimeZone(request.TimeZone, request.UtcOffset, request.TimeZone, request.TimeZone);
        return new CliServices(console, new ZonedTimeProvider(zone), node.Host, node.Paths)
        {
            TargetClusterLine = new TargetClusterPrinter(new TerminalWriter(TextWriter.Null)),
            IsRemote = true,
        };
    }

    private static Command CreateRelay(CliServices services)
    {
        var protocol = new Argument<string>("protocol");
        protocol.AcceptOnlyFromAmong(RemoteJobRelay.Protocol);
        var id = new Argument<string?>("run") { Arity = ArgumentArity.ZeroOrOne };
        var inPod = new Option<bool>("--in-pod");
        var relay = new Command("relay", "Connects its standard streams to a run. Without one, it only checks the protocol.")
        {
            protocol,
            id,
            inPod,
        };
        relay.Hidden = true;
        relay.SetAction(
            async (parsed, cancellationToken) =>
            {
                if (parsed.GetValue(id) is not { } run)
                    return;
                var (input, output) = (services.Console.OpenInput(), services.Console.OpenOutput());
                var connection = new RemoteJobRelay(services, new RemoteJobPaths(services.Paths, run));
                await connection.RunAsync(parsed.GetValue(inPod), input, output, cancellationToken);
            }
        );
        return relay;
    }

    /// <summary>The system's clock in the workstation's time zone.</summary>
    private sealed class ZonedTimeProvider(TimeZoneInfo zone) : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => zone;
    }
}
