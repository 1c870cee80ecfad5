using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Quorum.Phases;

namespace Cpctl.Recovery.Quorum;

/// <summary>Aborts an unfinished recovery or in-place restore on a node.</summary>
internal sealed class RecoveryAbortSequence(NodeServices services, NodeIdentity node, IUserDialog dialog)
{
    /// <param name="token">The --initial-cluster-token of the new etcd that the aborted operation was building.</param>
    /// <param name="abort">Performs the abort; refuses when it is too late.</param>
    /// <param name="result">The message for the user on success.</param>
    /// <param name="cancellationToken">A cancelled abort resumes when it is run again.</param>
    public async Task<string> RunAsync(
        string token,
        Func<RecoveryContext, IPhaseProgress, CancellationToken, Task> abort,
        string result,
        CancellationToken cancellationToken
    )
    {
        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        using var journal = new PhaseJournal(services.Paths.RecoveryJournal, services.Time);
        var recovery = new RecoveryContext(token, node, journal, services.Paths, services.Host, cri, services.Time);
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
