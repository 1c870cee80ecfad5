using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Recovery.Creation;

/// <summary>Chooses the etcd member to take a snapshot from.</summary>
internal static class SnapshotMemberSelector
{
    /// <summary>Returns the client URLs of etcd's members, starting with the member at the given IP address.</summary>
    public static IReadOnlyList<string> Endpoints(string ip, ControlPlane? controlPlane) =>
        [.. (controlPlane?.Status?.Etcd?.Members ?? []).SelectMany(member => member.ClientURLs).Prepend(EtcdUrls.Client(ip)).Distinct()];

    /// <summary>
    /// Chooses a healthy etcd follower with the newest data, to keep load off the etcd leader, and falls back to the leader. Without
    /// quorum, any reachable voter is used, because a backup matters most then.
    /// </summary>
    /// <param name="near">The name of the nearest member, which is preferred over other followers.</param>
    /// <returns>Null when no voter answers.</returns>
    public static ObservedMember? Choose(ClusterView view, string? near = null) =>
        view
            .Voters.Where(member => member.Status is not null && member.Info.ClientUrl is not null)
            .OrderByDescending(member => member.IsHealthy)
            .ThenBy(member => member.Id == view.Leader?.Id)
            .ThenByDescending(member => member.Info.Name == near && near is not null)
            .ThenByDescending(member => member.Status!.RaftAppliedIndex)
            .ThenBy(member => member.Id)
            .FirstOrDefault();
}
