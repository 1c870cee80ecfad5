using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Dns;
using Cpctl.Cluster.Drains;
using Cpctl.Cluster.Nodes.Requests;
using Cpctl.KubeClient;
using Cpctl.Pki.Tests;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Nodes;

/// <summary>What <c>cpctl apply --prune</c> and <c>cpctl node remove</c> do in the cluster before and after a removal.</summary>
[Trait("Category", "Unit")]
public sealed class PruneTests
{
    private readonly FakeKubernetes _api = new();
    private readonly ImpatientTime _time = new(DateTimeOffset.UnixEpoch);

    private static string Requested => ResourceTypes.ControlPlaneNodes.Path(null, "w1");

    private bool IsCordoned => _api.Get(ResourceTypes.Nodes, null, "w1").Spec?.Unschedulable == true;

    [Fact]
    public async Task Drain_ABudgetThatNeverAllowsIt_FailsAndNamesThePod()
    {
        PutNode("w1", isReady: true);
        PutPod("w1", isReady: true);
        _api.Refuse = ByBudget;

        var error = await Assert.ThrowsAsync<CpctlException>(DrainAsync);

        Assert.Equal("pod kube-system/dns-w1 is held by its PodDisruptionBudget", error.Why);
        Assert.True(IsCordoned);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Drain_ANodeThatIsDeadOrDies_EndsAlthoughItsPodStays(bool isReadyAtFirst)
    {
        PutNode("w1", isReadyAtFirst);
        PutPod("w1", isReady: true);
        _api.OnCreate = _ => PutNode("w1", isReady: false);

        await DrainAsync();

        Assert.Equal(isReadyAtFirst, _api.Writes.Exists(write => write.Contains("/eviction", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(NodeRoles.Worker, "", true)]
    [InlineData(NodeRoles.ControlPlane, "", true)]
    [InlineData(NodeRoles.ControlPlane, "lost member", false)]
    [InlineData(NodeRoles.Worker, "--skip-drain", false)]
    [InlineData(NodeRoles.Worker, "--no-wait", false)]
    public async Task Remove_DrainsAHealthyNodeBeforeItsRequest(string role, string circumstance, bool drains)
    {
        PutCluster(role, isMemberHealthy: circumstance != "lost member");
        _api.Created = _ => _api.DeleteAsync(ResourceTypes.Pods, "kube-system", "dns-w1", Cancellation);
        var removal = new NodeRemovalRequester(_api, _time, TextWriter.Null, TextWriter.Null)
        {
            SkipsDrain = circumstance == "--skip-drain",
        };

        await removal.RemoveAsync("w1", evict: false, dryRun: false, wait: circumstance != "--no-wait", Cancellation);

        var before = _api.Writes.TakeWhile(write => write != $"patch {Requested}");
        Assert.Equal(drains ? "patch create delete" : "", string.Join(' ', before.Select(write => write.Split(' ')[0])));
        Assert.Contains($"patch {Requested}", _api.Writes);
        Assert.Equal(drains, IsCordoned);
        Assert.Equal(drains, before.Any(write => write.Contains("/pods/dns-w1/eviction", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Remove_ABudgetThatNeverAllowsIt_WarnsAndRemovesTheNode()
    {
        PutCluster(NodeRoles.Worker);
        _api.Refuse = ByBudget;
        await using var progress = new StringWriter();

        Assert.Equal(ExitCode.Done, await RemoveAsync(progress));

        Assert.Contains("has not finished: pod kube-system/dns-w1 is held", progress.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Remove_AMemberFailsDuringTheDrain_IsRefused()
    {
        PutCluster(NodeRoles.ControlPlane);
        _api.Created = _ =>
        {
            PutMembers(isOtherHealthy: false, isOwnHealthy: true);
            return _api.DeleteAsync(ResourceTypes.Pods, "kube-system", "dns-w1", Cancellation);
        };

        var error = await Assert.ThrowsAsync<CpctlException>(() => RemoveAsync(TextWriter.Null));

        Assert.Equal(ExitCode.Refused, error.Code);
        Assert.DoesNotContain($"patch {Requested}", _api.Writes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Remove_ADryRun_NamesTheDrainUnlessTheNodeIsEvicted(bool evict)
    {
        PutCluster(NodeRoles.Worker);
        await using var output = new StringWriter();

        await Requester(output).RemoveAsync("w1", evict, dryRun: true, wait: true, Cancellation);

        Assert.Equal(!evict, output.ToString().Contains("would be drained", StringComparison.Ordinal));
        Assert.Empty(_api.Writes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replace_DrainsTheOldNodeOnlyIfItsMemberAnswers(bool isMemberHealthy)
    {
        PutCluster(NodeRoles.ControlPlane, isMemberHealthy);
        _api.Created = _ => _api.DeleteAsync(ResourceTypes.Pods, "kube-system", "dns-w1", Cancellation);

        await Requester().ReplaceAsync("w1", "cp1", dryRun: false, wait: true, Cancellation);

        Assert.Equal(isMemberHealthy, IsCordoned);
    }

    [Theory]
    [InlineData(null, null, null)]
    [InlineData(true, null, null)]
    [InlineData(true, false, null)]
    [InlineData(false, null, "no DNS pod is ready")]
    [InlineData(true, true, "pod dns-w1 is still listed on the removed node w1")]
    public async Task DnsWait_EndsWhenOnlyRemainingNodesServe(bool? isReadyOnRemaining, bool? isReadyOnRemoved, string? missing)
    {
        PutNode("cp1", isReady: true);
        if (isReadyOnRemaining is { } remaining)
            PutPod("cp1", remaining);
        if (isReadyOnRemoved is { } removed)
            PutPod("w1", removed);

        var error = await Record.ExceptionAsync(() => new DnsReadyWaiter(_api, _time, TextWriter.Null).RunAsync(Cancellation));

        Assert.Equal(missing, error is null ? null : Assert.IsType<CpctlException>(error).Why);
    }

    private static Condition Ready(bool isReady) =>
        new() { Type = "Ready", Status = isReady ? ConditionStatus.True : ConditionStatus.False };

    private static KubernetesApiException? ByBudget(string verb, string path) =>
        verb == "create" && path.Contains("/eviction", StringComparison.Ordinal)
            ? new(HttpStatusCode.TooManyRequests, "TooManyRequests", "It would violate the disruption budget.")
            : null;

    private NodeRemovalRequester Requester(TextWriter? output = null, TextWriter? progress = null) =>
        new(_api, _time, output ?? TextWriter.Null, progress ?? TextWriter.Null);

    private Task<ExitCode> RemoveAsync(TextWriter progress) =>
        Requester(progress: progress).RemoveAsync("w1", evict: false, dryRun: false, wait: true, Cancellation);

    /// <summary>A cluster of cp1 and w1, whose operator removes w1 as soon as that is requested.</summary>
    private void PutCluster(string role, bool isMemberHealthy = true)
    {
        PutNode("w1", isReady: true);
        PutPod("w1", isReady: true);
        PutMembers(isOtherHealthy: true, role == NodeRoles.ControlPlane && isMemberHealthy);
        foreach (var (name, roleOfNode) in new[] { ("cp1", NodeRoles.ControlPlane), ("w1", role) })
        {
            _api.Put(
                ResourceTypes.ControlPlaneNodes,
                new ControlPlaneNode
                {
                    Metadata = new ObjectMeta { Name = name, Uid = name },
                    Spec = new ControlPlaneNodeSpec { Role = roleOfNode },
                }
            );
        }

        _api.AfterPatch = path =>
        {
            if (path == Requested)
                _ = _api.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "w1", Cancellation);
        };
    }

    private void PutMembers(bool isOtherHealthy, bool isOwnHealthy)
    {
        EtcdMemberStatus[] members = [new() { Name = "cp1", Healthy = isOtherHealthy }, new() { Name = "w1", Healthy = isOwnHealthy }];
        _api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new ObjectMeta { Name = ControlPlane.OnlyName },
                Status = new ControlPlaneStatus { Etcd = new EtcdClusterStatus { Members = members } },
            }
        );
    }

    private Task DrainAsync() => new RemovalDrain(_api, _time, TextWriter.Null).RunAsync("w1", Cancellation);

    private void PutNode(string name, bool isReady) => _api.Put(ResourceTypes.Nodes, Waves.Node(name, ready: Ready(isReady).Status));

    private void PutPod(string node, bool isReady) =>
        _api.Put(
            ResourceTypes.Pods,
            new Pod
            {
                Metadata = new ObjectMeta
                {
                    Name = $"dns-{node}",
                    Namespace = "kube-system",
                    Uid = node,
                    Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["k8s-app"] = "kube-dns" },
                    OwnerReferences = [new OwnerReference { Kind = "ReplicaSet", Controller = true }],
                },
                Spec = new PodSpec { NodeName = node },
                Status = new PodStatus { Phase = "Running", Conditions = [Ready(isReady)] },
            }
        );
}
