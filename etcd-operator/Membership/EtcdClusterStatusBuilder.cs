using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>Builds ControlPlane.status.etcd, which users read and agents use to find members.</summary>
public static class EtcdClusterStatusBuilder
{
    /// <param name="view">The observed cluster.</param>
    /// <param name="nodes">Supplies names for members that have not started; empty when the nodes are unknown.</param>
    /// <param name="knownEpoch">The highest epoch (count of restores and recoveries) that the caller knows.</param>
    /// <param name="pending">The reason why a membership change is waiting; null for none.</param>
    public static EtcdClusterStatus Of(ClusterView view, IReadOnlyList<ControlPlaneNode> nodes, long? knownEpoch, string? pending = null) =>
        new()
        {
            Pending = pending,
            SetByHand = view.SetByHand,
            ClusterId = MemberId.ToText(view.ClusterId),

            // Take the highest epoch (count of restores and recoveries), because an agent that missed a restore reports a lower one.
            Epoch = nodes.Select(n => n.Status?.Etcd?.Epoch).Append(knownEpoch).Max(),
            Alarms =
            [
                .. view
                    .Alarms.OrderBy(a => a.MemberId)
                    .Select(a => new EtcdAlarmStatus { Kind = a.Kind.ToString(), MemberId = MemberId.ToText(a.MemberId) }),
            ],
            Members =
            [
                .. view
                    .Members.Select(m => Of(m, view) with { Name = NameOf(m, nodes) })
                    .OrderBy(m => m.Name, StringComparer.Ordinal)
                    .ThenBy(m => m.Id, StringComparer.Ordinal),
            ],
        };

    /// <summary>Builds the merge patch. Equal statuses give equal JSON, so the caller can compare them to skip a write.</summary>
    internal static JsonObject ToPatch(EtcdClusterStatus status)
    {
        // Leave out the fields that the maintenance controller writes. Write cleared fields as null, or they would stay.
        var etcd = JsonSerializer
            .SerializeToNode(status with { Comparison = null, Latency = null, Growth = null }, ApiJson.Default.EtcdClusterStatus)!
            .AsObject();
        etcd.TryAdd("pending", null);
        return new JsonObject { ["status"] = new JsonObject { ["etcd"] = etcd } };
    }

    public static EtcdMemberStatus Of(ObservedMember member, ClusterView view) =>
        new()
        {
            Name = member.Info.Name,
            Id = MemberId.ToText(member.Id),
            PeerURLs = member.Info.PeerUrls,
            ClientURLs = member.Info.ClientUrls,
            IsLearner = member.IsLearner,
            IsLeader = view.Leader?.Id == member.Id,
            Healthy = member.IsHealthy,
        };

    /// <summary>
    /// The member's name for the status. The name of the node with the same peer URL is used for a member that has not started yet, and for
    /// a member that another installer named and that cpctl has not adopted yet.
    /// </summary>
    private static string NameOf(ObservedMember member, IReadOnlyList<ControlPlaneNode> nodes)
    {
        var node = nodes.FirstOrDefault(n => member.Info.HasPeerUrl(EtcdUrls.Peer(n)));
        var awaitsAdoption = member.IsHealthy && node?.Status?.Etcd is null && nodes.All(n => n.Metadata.Name != member.Info.Name);
        return (!member.Info.HasStarted || awaitsAdoption ? node?.Metadata.Name : null) ?? member.Info.Name;
    }
}
