using Cpctl.Adoption.Adopt;
using Cpctl.Adoption.Eject;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tests.Doctor;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Adoption.Tests.Adopt;

[Trait("Category", "Unit")]
public sealed class AdoptionRulesTests : IDisposable
{
    /// <summary>The fault in a sound cluster, and the words of its refusal.</summary>
    private static readonly Dictionary<string, Action<ExaminedCluster>> Faults = new(StringComparer.Ordinal)
    {
        ["etcd has no quorum"] = c => c.QuorumProblem = "no leader",
        ["has no Node of its name"] = c => c.Members.Add(ExaminedCluster.Member(4)),
        ["Node cp4 has no etcd member"] = c => c.Nodes.Add(ExaminedCluster.Node(4)),
        ["cp2 is not healthy"] = c => c.Members[1] = c.Members[1] with { Status = null, ServesQuorumReads = false, Problem = "silent" },
        ["Node cp3 is not Ready"] = c => c.Nodes[2].Status!.Conditions = [],
        ["the alarm"] = c => c.Alarms.Add(new(1, EtcdAlarmKind.NoSpace)),
        ["cp2 must have one peer URL"] = c => c.ChangeInfo(2, info => info with { PeerUrls = ["https://cp2.example.org:2380"] }),
        ["2 --peer-urls=https://10.0.0.2:2380`"] = c =>
            c.ChangeInfo(2, info => info with { Name = "etcd2", PeerUrls = ["http://localhost:2380"] }),
        ["with two etcd members"] = c =>
        {
            c.Members.RemoveAt(2);
            c.Nodes.RemoveAt(2);
        },
    };

    private readonly ExaminedCluster _cluster = new();

    public static TheoryData<string> Reasons => [.. Faults.Keys];

    private ClusterView View => _cluster.View;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(TrialPhases.Running, true)]
    [InlineData(TrialPhases.Committed, false)]
    public void Ejection_IsRefusedInATrial(string phase, bool isRefused)
    {
        var controlPlane = new ControlPlane
        {
            Status = new()
            {
                Upgrade = new()
                {
                    Trial = new() { Version = "v1.34.3", Phase = phase },
                },
            },
        };

        var refusals = ClusterEjection.Refusals(controlPlane, [], View);

        Assert.Equal(isRefused, refusals.Any(one => one.StartsWith("v1.34.3 is on trial", StringComparison.Ordinal)));
    }

    [Fact]
    public void Refusals_EjectionDuringTheRoom_IsRefused()
    {
        var (controlPlane, room) = (new ControlPlane(), new TemporaryQuotaState(View, [], new Dictionary<ulong, long>()));

        var added = ClusterEjection
            .Refusals(controlPlane, [], View, room)
            .Except(ClusterEjection.Refusals(controlPlane, [], View), StringComparer.Ordinal);

        Assert.Contains("temporary quota", Assert.Single(added), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Reasons))]
    public void Refusals_OneFault_IsTheOnlyReason(string reason)
    {
        Assert.Empty(AdoptionRules.Refusals(View, _cluster.Nodes, allowsOutage: false));
        Faults[reason](_cluster);

        Assert.Contains(reason, Assert.Single(AdoptionRules.Refusals(View, _cluster.Nodes, allowsOutage: false)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("    server: https://127.0.0.1:6443", 1)]
    [InlineData("    server: https://10.0.0.1:6443", 0)]
    public void KubeProxyRisks_ServerOfTheKubeconfig_WarnsOnlyOfLocalhost(string kubeconfig, int risks) =>
        Assert.Equal(risks, AdoptionRules.KubeProxyRisks(["metricsBindAddress: 127.0.0.1:10249", kubeconfig]).Count());

    [Fact]
    public void ControlPlane_AskedOnTheSecondNode_BeginsThere() =>
        Assert.Equal(
            ["cp2 10.0.0.2", "cp1 10.0.0.1", "cp3 10.0.0.3"],
            AdoptionRules.ControlPlane(View, _cluster.Nodes, "cp2", new ControlPlaneSpec()).Select(node => $"{node.Name} {node.Ip}")
        );

    [Fact]
    public void Workers_OffOrOnWindows_AreSkippedWithTheReason()
    {
        var (off, windows) = (ExaminedCluster.Node(7, isControlPlane: false), ExaminedCluster.Node(8, isControlPlane: false));
        off.Status!.Conditions = [];
        windows.Metadata.Labels = new Dictionary<string, string> { ["kubernetes.io/os"] = "windows" };

        var (able, skipped) = AdoptionRules.Workers([.. _cluster.Nodes, off, windows], new ControlPlaneSpec());

        Assert.Equal([new NodeTaskTarget("w9", "10.0.0.9", IsWorker: true)], able);
        Assert.Equal(["no agent goes to w7 now: the Node is not Ready", "no agent goes to w8 now: cpctl runs only on Linux"], skipped);
    }

    [Fact]
    public void Layout_ServerThatAsksOnlyOtherMembers_IsAccepted()
    {
        _cluster.Files.WriteManifest("kube-apiserver", "--etcd-servers=https://10.0.0.2:2379");

        Assert.Empty(NodeAdoptionCheck.Layout(KubeadmNode.Read(_cluster.Files.Paths, new FakeHost()), "10.0.0.1", ["10.0.0.2"]));
    }

    [Theory]
    [InlineData("--secure-port=8443")]
    [InlineData("--bind-address=10.0.0.1")]
    [InlineData("--advertise-address=192.0.2.1")]
    [InlineData("--etcd-servers=https://10.0.0.2:2379")]
    [InlineData("--etcd-servers-overrides=/events#https://127.0.0.1:4002")]
    public void Layout_ServerFlagThatCpctlCannotKeep_IsRefused(string flag)
    {
        Assert.Empty(Layout());
        _cluster.Files.WriteManifest("kube-apiserver", "--etcd-servers=https://10.0.0.2:2379,https://10.0.0.1:2379");
        Assert.Empty(Layout());
        _cluster.Files.WriteManifest("kube-apiserver", flag);

        Assert.Contains(flag.Split('=')[0], Assert.Single(Layout()), StringComparison.Ordinal);

        IEnumerable<string> Layout() => NodeAdoptionCheck.Layout(KubeadmNode.Read(_cluster.Files.Paths, new FakeHost()), "10.0.0.1");
    }
}
