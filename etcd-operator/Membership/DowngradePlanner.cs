using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Enables an etcd downgrade when the nodes should run an older minor release than the storage version, and cancels a downgrade that blocks
/// progress. Source: etcd's downgrade guides. Pure.
/// </summary>
internal static class DowngradePlanner
{
    /// <param name="view">Linearizable, with a leader.</param>
    /// <param name="wanted">The etcd release that every node should run; null while that is unknown.</param>
    /// <returns>Null when no etcd downgrade has to be enabled or cancelled.</returns>
    public static MembershipStep? Next(ClusterView view, ReleaseVersion? wanted)
    {
        if (wanted is null)
            return null;

        if (view.DowngradeTo is { } enabled)
        {
            // Cancel a downgrade that is no longer wanted, or that keeps a learner from starting (allowedVersionRange in etcd's
            // cluster_util.go); a later round enables it again once the learner runs. Cancelling does not change the storage version while
            // a member is down or runs the older release.
            return wanted.IsNewerMinorThan(enabled) ? new MembershipStep.CancelDowngrade(enabled, $"the nodes are to run {wanted}")
                : view.Learners.Any(learner => learner.IsDown)
                    ? new MembershipStep.CancelDowngrade(enabled, "a new member has to start first")
                : null;
        }

        if (view.IsReadableBy(wanted))
            return null;

        // Wait until all members are healthy: etcd's leader lowers the cluster version only after it has heard from every member.
        return view.Members.FirstOrDefault(member => !member.IsHealthy) is { } unhealthy
            ? new MembershipStep.Wait($"the downgrade to etcd {wanted} needs every member, and {unhealthy.Info.Display} is unhealthy")
            : new MembershipStep.EnableDowngrade(wanted);
    }

    /// <summary>
    /// Delays adding a learner until an etcd downgrade has converted the members' data, because the joining node may already run the older
    /// etcd release, which can't read unconverted data.
    /// </summary>
    /// <returns><paramref name="add"/>, or why it waits.</returns>
    public static MembershipStep Before(MembershipStep.AddLearner add, ClusterView view, ReleaseVersion? wanted) =>
        wanted is null || view.IsReadableBy(wanted)
            ? add
            : new MembershipStep.Wait($"{add.NodeName} joins when the members have prepared their data for etcd {wanted}");
}
