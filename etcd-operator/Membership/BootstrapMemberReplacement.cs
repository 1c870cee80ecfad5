using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Replaces a new cluster's temporary etcd member with the first node's permanent one. The operator would do that once the API serves; the
/// installer does it earlier, while the API server is still starting, so that few writes, if any, coincide with a membership change.
/// </summary>
/// <param name="peerUrl">The peer URL of the node's own member.</param>
/// <param name="clientUrls">The client URLs of both members.</param>
public sealed class BootstrapMemberReplacement(
    string nodeName,
    string peerUrl,
    IReadOnlyList<string> clientUrls,
    EtcdCredentialFiles credentials,
    TimeProvider time
)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>Promotes the node's etcd member, which must have been added as a learner, and removes the temporary member.</summary>
    /// <param name="leaveTemporary">Connects the API server to the node's member. Called once, when that member leads etcd.</param>
    /// <exception cref="TimeoutException">The replacement takes too long; the operator will finish it.</exception>
    public async Task RunAsync(Func<Task> leaveTemporary, CancellationToken cancellationToken)
    {
        using var pool = new EtcdClientPool(credentials, MembershipRound.Timeouts);
        var (observer, executor, history) = (new ClusterObserver(pool), new MembershipExecutor(pool, time), new MemberStateTracker(time));
        var own = new JoinOrLeaveRequest(nodeName, peerUrl, WantsToJoin: false, WantsToLeave: false, MemberId: null);
        var requests = new MembershipRequests([own], BootstrapMayGo: false);
        var started = time.GetTimestamp();
        while (time.GetElapsedTime(started) < Limit)
        {
            var view = await observer.ObserveAsync(clientUrls, cancellationToken);
            // Make a test write, because etcd persists a membership change's commit only with the next write; until then a power loss could
            // bring the removed member back. Pass 0 as the leaving member's id, which no member has, so that the probe checks all members.
            var isRemoved = view.IsLinearizable && !view.Members.Any(MemberRemovalPlanner.IsBootstrap);
            if (isRemoved && await TryAsync(() => new ReplicationProbe(pool, time).RunAsync(view, leaving: 0, cancellationToken)))
                return;

            if (!requests.BootstrapMayGo && view.Leader is { } leader && !MemberRemovalPlanner.IsBootstrap(leader))
            {
                await leaveTemporary();
                requests = requests with { BootstrapMayGo = true };
            }

            var step = MembershipPlanner.Next(view, requests, history.Observe(view, requests));
            if (!IsPartOfIt(step, view) || !await TryAsync(() => executor.ExecuteAsync(view, step, cancellationToken)))
                await Task.Delay(Polling.Interval, time, cancellationToken);
        }

        throw new TimeoutException("the temporary etcd member has not left");
    }

    private static async Task<bool> TryAsync(Func<Task> change)
    {
        try
        {
            await change();
            return true;
        }
        catch (EtcdException)
        {
            // Ignore etcd's refusal: the learner lags, or the operator took the step first. The operator reports lasting refusals.
            return false;
        }
    }

    /// <summary>
    /// Whether a step is part of replacing the bootstrap member. Other steps are left to the operator, which alone knows all nodes.
    /// </summary>
    private static bool IsPartOfIt(MembershipStep step, ClusterView view) =>
        step is MembershipStep.Promote or MembershipStep.MoveLeader
        || (step is MembershipStep.RemoveVoter remove && MemberRemovalPlanner.IsBootstrap(view.Find(remove.MemberId)!));
}
