using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.Bootstrap.Host;
using Cpctl.Bootstrap.Sequence;
using Cpctl.Recovery.Quorum.Phases;

namespace Cpctl.Recovery.Quorum;

/// <summary>Gives up what was begun on a node and is not finished.</summary>
internal sealed class AbortSequence(NodeServices services, NodeIdentity node, IUserDialog dialog)
{
    /// <param name="token">Of the etcd that would have come in place of the node's own.</param>
    /// <param name="abort">Gives it up; refuses when it is too late.</param>
    /// <param name="result">What to tell then.</param>
    /// <param name="cancellationToken">Ends it; the same again goes on.</param>
    public async Task<string> RunAsync(
        string token,
        Func<RecoveryWork, IPhaseProgress, CancellationToken, Task> abort,
        string result,
        CancellationToken cancellationToken
    )
    {
        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        using var journal = new Journal(services.Paths.RecoveryJournal, services.Time);
        var recovery = new RecoveryWork(token, node, journal, services.Paths, services.Host, cri, services.Time);
        return await dialog.ShowAsync(
            [AbortPhase.Name],
            async progress =>
            {
                await abort(recovery, progress, cancellationToken);
                return $"{result}\n";
            },
            cancellationToken
        );
    }
}
