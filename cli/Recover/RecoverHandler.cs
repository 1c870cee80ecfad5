using Cpctl.Api.Contract;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Cli.Recover;

/// <summary><c>cpctl recover quorum</c>: recovers from a lost etcd quorum by making this node the only member.</summary>
internal sealed class RecoverHandler(CliServices services)
{
    public async Task<int> RunAsync(RecoverArguments arguments, CancellationToken cancellationToken)
    {
        await services.Console.Out.WriteAsync(
            await new QuorumRecovery(services, new ConsoleDialog(services, "recover")).RunAsync(arguments, cancellationToken)
        );
        return (int)ExitCode.Done;
    }
}
