using Cpctl.Api.Contract.Resources;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Enables a downgrade when the nodes are to run an older minor release than the one that the data is written for, and cancels one that is
/// in the way. Source: etcd's downgrade guides. Pure.
/// </summary>
internal static class DowngradeStep
{
    /// <param name="view">Linearizable, with a leader.</param>
    /// <param name="wanted">The etcd that every node is to run; null while that is not known.</param>
    /// <returns>Null when there is nothing to do.</returns>
    public static MembershipStep? Next(ClusterView view, ReleaseVersion? wanted)
    {
        if (wanted is null)
            return null;

        if (view.DowngradeTo is { } enabled)
        {
            // No new member starts while one is enabled (allowedVersionRange in etcd's cluster_util.go). Without it, the data stays as it
            // is for as long as a member does not answer or runs the older release; after that it is enabled again.
            return wanted.IsNewerMinorThan(enabled) ? new MembershipStep.CancelDowngrade(enabled, $"the nodes are to run {wanted}")
                : view.Learners.Any(learner => learner.IsDown)
                    ? new MembershipStep.CancelDowngrade(enabled, "a new member has to start first")
                : null;
        }

        if (view.IsReadableBy(wanted))
            return null;

        // The leader lowers the cluster's version only when it has heard from every member.
        return view.Members.FirstOrDefault(member => !member.IsHealthy) is { } unhealthy
            ? new MembershipStep.Wait($"the downgrade to etcd {wanted} needs every member, and {unhealthy.Info.Display} is unhealthy")
            : new MembershipStep.EnableDowngrade(wanted);
    }

    /// <summary>A node may join with the older release, which the cluster refuses until its data is prepared for it.</summary>
    /// <returns><paramref name="add"/>, or why it waits.</returns>
    public static MembershipStep Before(MembershipStep.AddLearner add, ClusterView view, ReleaseVersion? wanted) =>
        wanted is null || view.IsReadableBy(wanted)
            ? add
            : new MembershipStep.Wait($"{add.NodeName} joins when the members have prepared their data for etcd {wanted}");
}
