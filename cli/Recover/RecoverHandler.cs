using Cpctl.Api.Contract;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Cli.Recover;

/// <summary><c>cpctl recover quorum</c>.</summary>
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
