using Cpctl.Cluster.Status;
using Cpctl.Pki.Signers;

namespace Cpctl.Cli.Operator;

/// <summary>
/// Lets the operator compete for the lease only while this node's signers (the cluster's CA and signing keys) are usable. Without them it
/// could sign nothing, would create revisions that no node can run, and would keep the lease from a working operator.
/// </summary>
internal sealed class LeaderSigningKeyGuard(LocalSignerSetCache signers, OperatorProblemTracker state, TimeProvider time)
{
    /// <summary>
    /// How often the node's CA and signing keys are checked. The agent restores lost ones within one or two passes of its loop.
    /// </summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>Whether this node was demoted to a worker while offline. Its CA and signing keys may then be outdated.</summary>
    public Func<bool> IsDemoted { get; init; } = () => false;

    /// <summary>
    /// Runs the leader election in <paramref name="compete"/> while this node's CA and signing keys are usable. Cancels the election when
    /// the keys are lost, and restarts it when they are restored.
    /// </summary>
    public async Task RunWhileUsableAsync(Func<CancellationToken, Task> compete, CancellationToken cancellationToken)
    {
        while (true)
        {
            await UntilAsync(usable: true, cancellationToken);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var competing = compete(stop.Token);
            var ended = await Task.WhenAny(competing, UntilAsync(usable: false, stop.Token));
            await stop.CancelAsync();
            try
            {
                await competing;
            }
            catch (OperationCanceledException) when (ended != competing && !cancellationToken.IsCancellationRequested)
            {
                continue;
            }

            // An election cancelled for lost keys may also end without an exception. In that case, keep looping and wait for the keys.
            if (ended == competing || cancellationToken.IsCancellationRequested)
                return;
        }
    }

    private async Task UntilAsync(bool usable, CancellationToken cancellationToken)
    {
        while (true)
        {
            var problem = IsDemoted() ? "the node is a worker" : signers.Describe().Problem;
            state.StartProblem = problem is null
                ? null
                : $"it does not lead because the cluster's keys on its node can't be used: {problem}";
            if (problem is null == usable)
                return;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }
}
