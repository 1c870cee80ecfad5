using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Observation;

namespace Cpctl.Cluster.Status;

/// <summary>Finds the risks in a cluster's layout and settings, which become notices. Pure.</summary>
/// <param name="listNodes">Lists the Nodes, which have the zone labels and pod subnets.</param>
public sealed class ConfigurationRiskNoticeRule(Func<IReadOnlyList<KubeNode>> listNodes) : IConditionRule
{
    public IEnumerable<(string Reason, string Message)> Notices(ControlPlane controlPlane, DateTimeOffset now)
    {
        EtcdMemberStatus[] voters = [.. (controlPlane.Status?.Etcd?.Members ?? []).Where(member => !member.IsLearner)];
        return
        [
            .. Growth(controlPlane.Status?.Etcd?.Growth),
            .. Voters(voters.Length),
            .. Zone(voters),
            .. Endpoint(controlPlane, voters),
            .. Backups(controlPlane),
            .. Latency(controlPlane, voters),
            .. SharedPodSubnet(),
        ];
    }

    private static IEnumerable<(string, string)> Growth(EtcdGrowthStatus? growth)
    {
        if (growth is not { FullAt: { } fullAt })
            yield break;

        var place = growth.Namespace.Length > 0 ? $" in namespace {growth.Namespace}" : "";
        var writer = growth.Writer.Length > 0 ? $": {growth.Writer} writes most, to {growth.Resource}{place}" : "";
        yield return (
            NoticeReasons.EtcdFillingUp,
            $"etcd's database has grown at a rate that fills its quota by {ReadableTime.Minutes(fullAt)}{EscapedText.OfLine(writer)} "
                + "(run `cpctl etcd usage`, and stop the writer)"
        );
    }

    private static IEnumerable<(string, string)> Voters(int count) =>
        count switch
        {
            1 =>
            [
                (
                    NoticeReasons.NoFaultTolerance,
                    "etcd has one voter: the cluster stops with that node (join two more control-plane nodes)"
                ),
            ],
            2 =>
            [
                (
                    NoticeReasons.NoFaultTolerance,
                    "etcd has two voters: the loss of either ends the quorum (join a third control-plane node)"
                ),
            ],
            > 2 when count % 2 == 0 =>
            [
                (
                    NoticeReasons.EvenVoters,
                    $"etcd has {count} voters, which tolerate no more losses than {count - 1} (join or remove one control-plane node)"
                ),
            ],
            _ => [],
        };

    /// <summary>Warns if losing the zone with the most etcd voters would end the quorum. Ignores Nodes without a zone label.</summary>
    private IEnumerable<(string, string)> Zone(EtcdMemberStatus[] voters)
    {
        var names = voters.Select(voter => voter.Name).ToHashSet(StringComparer.Ordinal);
        var largest = listNodes()
            .Where(node => names.Contains(node.Metadata.Name!))
            .Select(node => node.Metadata.Labels?.GetValueOrDefault(WellKnownNames.ZoneLabel))
            .OfType<string>()
            .CountBy(zone => zone, StringComparer.Ordinal)
            .OrderByDescending(zone => zone.Value)
            .ThenBy(zone => zone.Key, StringComparer.Ordinal)
            .FirstOrDefault();
        if (largest.Value > 1 && voters.Length - largest.Value < ClusterView.QuorumOf(voters.Length))
        {
            yield return (
                NoticeReasons.QuorumInOneZone,
                $"{largest.Value} of {voters.Length} etcd voters are in zone {largest.Key}: its loss ends the quorum "
                    + "(spread the control-plane nodes over three zones)"
            );
        }
    }

    /// <summary>Names the first pod subnet that several Nodes have, as can happen when a restore brings Nodes back.</summary>
    private IEnumerable<(string, string)> SharedPodSubnet() =>
        listNodes()
            .SelectMany(node => node.Spec?.PodCIDRs ?? [], (node, subnet) => (node.Metadata.Name, Subnet: subnet))
            .GroupBy(one => one.Subnet, one => one.Name, StringComparer.Ordinal)
            .Where(names => names.Count() > 1)
            .OrderBy(names => names.Key, StringComparer.Ordinal)
            .Take(1)
            .Select(names =>
                (
                    NoticeReasons.SharedPodSubnet,
                    $"{string.Join(" and ", names.Order(StringComparer.Ordinal).Take(2))} both have the pod subnet {names.Key}: "
                        + "the pods of one may be unreachable "
                        + "(remove one of them, restart the controller managers, and join it again)"
                )
            );

    private static IEnumerable<(string, string)> Endpoint(ControlPlane controlPlane, EtcdMemberStatus[] voters) =>
        from voter in voters
        where
            voters.Length > 1 && HostOf($"https://{controlPlane.Endpoint}") is { } host && voter.ClientURLs.Any(url => HostOf(url) == host)
        select (
            NoticeReasons.EndpointIsOneNode,
            $"the endpoint {controlPlane.Endpoint} is the address of {voter.Name}: clients lose the API with that node "
                + "(use a load balancer or spec.virtualIP)"
        );

    private static string? HostOf(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed.Host : null;

    private static IEnumerable<(string, string)> Backups(ControlPlane controlPlane)
    {
        if (controlPlane.Spec.Backup?.Schedule is null)
            yield return (NoticeReasons.NoBackups, "no backups are scheduled (set spec.backup.schedule)");
        else if (PauseAnnotation.IsBackupPaused(controlPlane))
            yield return (NoticeReasons.NoBackups, "scheduled backups are paused (run `cpctl backup resume`)");
    }

    private static IEnumerable<(string, string)> Latency(ControlPlane controlPlane, EtcdMemberStatus[] voters) =>
        from member in controlPlane.Status?.Etcd?.Latency?.Members ?? []
        where member.IsSlow && voters.Any(voter => voter.Id == member.Id && voter.Healthy)
        select (
            NoticeReasons.EtcdSlow,
            $"etcd member {member.Name} is slow: {member.DiskMilliseconds} ms for a disk sync, "
                + $"{member.NetworkMilliseconds} ms for a round trip to its peers, "
                + $"{member.StallMilliseconds} ms in which its process stalls (check its disk, CPU load, memory and network)"
        );
}
