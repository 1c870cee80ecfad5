using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Nodes;

namespace Cpctl.Cli.Certs;

/// <summary><c>cpctl certs break-glass</c>.</summary>
internal sealed class BreakGlassHandler(CliServices services)
{
    /// <param name="file">Where to write the kubeconfig; null or - for standard output.</param>
    /// <param name="validFor">As Kubernetes writes durations.</param>
    /// <param name="server">Of the kubeconfig; null for the cluster's endpoint.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    public async Task<int> RunAsync(string? file, string validFor, string? server, CancellationToken cancellationToken)
    {
        await services.Console.Error.WriteLineAsync(
            await new BreakGlassAccess(services, services.Console.Out).IssueAsync(file, validFor, server, cancellationToken)
        );
        return (int)ExitCode.Done;
    }
}
