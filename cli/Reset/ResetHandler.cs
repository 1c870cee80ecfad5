using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Reset;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Reset;

/// <summary><c>cpctl reset</c>: removes this node from its cluster and archives its files.</summary>
internal sealed class ResetHandler(CliServices services)
{
    public async Task<int> RunAsync(bool yes, bool dryRun, CancellationToken cancellationToken)
    {
        var reset = new NodeReset(services, ClusterConnection.Options(services.Console), new ConsoleDialog(services, "reset"));
        await services.Console.Out.WriteAsync(await reset.RunAsync(yes, dryRun, cancellationToken));
        return (int)ExitCode.Done;
    }
}
