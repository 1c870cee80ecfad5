using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Spares;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Cluster.Tests.Spares;

/// <summary>
/// Builds a cluster from a text such as "cp1 cp2:lost s1:zone=b w1". Names that begin with cp are voters, those with s are workers of the
/// spare pool, and the others are workers without a pool. The first node leads etcd.
/// </summary>
internal static class SpareCase
{
    public static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    /// <param name="replicas">Zero leaves spec.controlPlane out.</param>
    public static RoleChangePlannerInputs Of(string text, int replicas = 3)
    {
        var all = text.Split(' ').Select((word, index) => new Described(word.Split(':'), index + 1)).ToList();
        var members = all.Select(Member).OfType<ObservedMember>().ToList();
        var voters = members.Where(member => member.IsVoter).ToList();
        return new RoleChangePlannerInputs
        {
            Cluster = new ControlPlane
            {
                Metadata = new ObjectMeta { Name = ControlPlane.OnlyName },
                Spec = new ControlPlaneSpec
                {
                    ControlPlane = replicas == 0 ? null : new() { Replicas = replicas, SparePool = "spares" },
                    ControlPlaneEndpoint = $"{all.Find(one => one.Has("endpoint"))?.Ip ?? "10.0.0.200"}:6443",
                },
                Status = new ControlPlaneStatus
                {
                    Etcd = new EtcdClusterStatus
                    {
                        Members = [.. voters.Select(voter => new EtcdMemberStatus { Name = voter.Info.Name, Healthy = voter.IsHealthy })],
                    },
                },
            },
            Nodes = [.. all.Select(Node)],
            KubeNodeOf = name => Registered(all.Single(one => one.Name == name)),
            Now = Now,
            View = new ClusterView { IsLinearizable = voters.Count(voter => voter.IsHealthy) * 2 > voters.Count, Members = members },
            LostFor = all.Where(one => one.IsSilent && Member(one) is not { IsHealthy: true })
                .ToDictionary(one => one.Name, one => one.Silence, StringComparer.Ordinal),
            PromotingFor = all.Where(one => one.Has("stuck"))
                .ToDictionary(one => one.Name, _ => RoleChangePlanner.PromotionLimit, StringComparer.Ordinal),
        };
    }

    private static ControlPlaneNode Node(Described one) =>
        new()
        {
            Metadata = new ObjectMeta
            {
                Name = one.Name,
                Annotations = new Dictionary<string, string>(StringComparer.Ordinal) { ["cpctl.dev/role-changed"] = "true" },
            },
            Spec = new ControlPlaneNodeSpec
            {
                Role = one.Role,
                Ip = one.Ip,
                Pool = one.Name.StartsWith('s') || one.Has("pooled") ? "spares" : null,
                DesiredRole =
                    one.Has("promote") ? NodeRoles.ControlPlane
                    : one.Has("demote") ? NodeRoles.Worker
                    : null,
                Leave = one.Has("leave") ? true : null,
                ReplacedBy = one.Has("replaced") ? "cp4" : null,
                Reboot = one.Has("reboot") ? new RebootRequest() : null,
            },
            Status = new ControlPlaneNodeStatus
            {
                Role = one.Has("norole") ? null : one.Role,
                Phase = one.Has("failed") ? AgentPhases.Failed : AgentPhases.Ready,
                CurrentRevision = 1,
                LastHeartbeat = Now - one.Silence,
            },
        };

    private static KubeNode Registered(Described one)
    {
        // Every node claims to be a spare by its labels, which must count for nothing.
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["cpctl.dev/node-pool"] = "spares" };
        if (Array.Find(one.Words, word => word.StartsWith("zone=", StringComparison.Ordinal)) is { } zone)
            labels["topology.kubernetes.io/zone"] = zone;
        return new KubeNode
        {
            Metadata = new ObjectMeta { Name = one.Name, Labels = labels },
            Spec = new KubeNodeSpec { Unschedulable = one.Has("cordoned") },
            Status = new KubeNodeStatus { Conditions = [new Condition { Type = "Ready", Status = one.Has("unready") ? "False" : "True" }] },
        };
    }

    private static ObservedMember? Member(Described one)
    {
        if (one.Role == NodeRoles.Worker || one.Has("nomember"))
            return null;

        var (id, isDown, isLearner) = ((ulong)one.Number, one.Has("lost") || one.Has("away") || one.Has("down"), one.Has("learner"));
        return new ObservedMember(
            new EtcdMemberListEntry(id, one.Name, [EtcdUrls.Peer(one.Ip)], [EtcdUrls.Client(one.Ip)], isLearner),
            isDown ? null : new MemberStatus(7, id, "3.5.30", 1, 1, 1, 1, 1, 1, isLearner, 1, []),
            ServesQuorumReads: !isDown,
            isDown ? "connection refused" : null
        );
    }

    private sealed record Described(string[] Words, int Number)
    {
        public string Name => Words[0];

        public string Ip => $"10.0.0.{Number}";

        public string Role => Name.StartsWith("cp", StringComparison.Ordinal) ? NodeRoles.ControlPlane : NodeRoles.Worker;

        /// <summary>A node that is away has been lost for less than replaceAfter. A silent one's etcd member still answers.</summary>
        public TimeSpan Silence =>
            TimeSpan.FromMinutes(
                Has("lost") || Has("silent") ? 10
                : Has("away") ? 9
                : 0
            );

        public bool IsSilent => Silence > TimeSpan.Zero;

        public bool Has(string word) => Words.Contains(word, StringComparer.Ordinal);
    }
}
