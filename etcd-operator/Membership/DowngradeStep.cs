using Cpctl.Api.Contract.Resources;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// A downgrade is enabled exactly while the nodes are to run an older minor release than the one that the data is written for. Source:
/// etcd's downgrade guides. Pure.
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
            return wanted.IsNewerMinorThan(enabled) ? new MembershipStep.CancelDowngrade(enabled, wanted) : null;

        if (view.IsReadableBy(wanted))
            return null;

        // The leader lowers the cluster's version only when it has heard from every member.
        return view.Members.FirstOrDefault(member => !member.IsHealthy) is { } unhealthy
            ? new MembershipStep.Wait($"the downgrade to etcd {wanted} needs every member, and {unhealthy.Info.Display} is unhealthy")
            : new MembershipStep.EnableDowngrade(wanted);
    }
}
