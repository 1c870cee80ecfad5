using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Endpoint;
using static Cpctl.Cluster.Tests.HealthChecks.WatchedCluster;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.HealthChecks;

[Trait("Category", "Unit")]
public sealed class ClusterHealthRuleTests
{
    private readonly WatchedCluster _cluster = new();

    [Fact]
    public async Task Decide_ChecksStop_IsUnknownUntilTheNextOne()
    {
        await _cluster.WatchAsync(10);
        _cluster.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(ConditionReasons.ChecksOutdated, _cluster.DataPlane.Reason);

        await _cluster.WatchAsync(10);
        Assert.Equal(ConditionStatus.True, _cluster.DataPlane.Status);
    }

    [Fact]
    public async Task Observe_EverythingWorks_ReportsAndWritesNothing()
    {
        Assert.Equal(ConditionStatus.Unknown, _cluster.DataPlane.Status);
        await _cluster.WatchAsync(300);

        Assert.Equal(("", "", ConditionStatus.True), (_cluster.Faults, _cluster.Notices, _cluster.DataPlane.Status));
        Assert.Empty(_cluster.Api.Writes);
    }

    [Theory]
    [InlineData("no answer within 5 s", "open TCP port 6443 in its firewall")]
    [InlineData("Connection refused", "open TCP port 6443 in its firewall")]
    [InlineData(ApiEndpointProbe.Untrusted, "check the certificates")]
    [InlineData("/readyz answers with 500", "the log of kube-apiserver on cp1")]
    public async Task Observe_OthersDoNotReachAServer_NamesNodeCauseAndRemedyUntilTheyDo(string problem, string remedy)
    {
        Unreachable(problem);
        await _cluster.ReportsAfterAsync(
            20,
            $"ApiServerUnreachable: the API server of cp1 (10.0.0.1:6443) can't be reached from cp2, cp3: {problem}"
        );
        Assert.Contains(remedy, _cluster.Faults, StringComparison.Ordinal);

        _cluster.Nodes.ForEach(node => node.Status!.UnreachableApiServers = []);
        await _cluster.QuietAsync(0);
    }

    [Theory]
    [InlineData("joins")]
    [InlineData("shuts down")]
    [InlineData("leaves")]
    public async Task Observe_NodeComesOrGoes_ExpectsNothingOfIt(string change)
    {
        var node = _cluster.Nodes[0];
        node.Status!.LastGoodRevision = change == "joins" ? null : 1;
        node.Status.Phase = change == "shuts down" ? AgentPhases.ShuttingDown : null;
        node.Spec.Leave = change == "leaves";
        Unreachable("Connection refused");
        _cluster.KubeNodes[0].Status!.Conditions = [Condition("Ready", "Unknown")];
        _cluster.PutPod("kube-proxy", "cp1", Waiting("CrashLoopBackOff"));

        await _cluster.QuietAsync(300);
    }

    [Fact]
    public async Task Observe_NewLeader_GoesOnReportingAtOnce()
    {
        Unreachable("Connection refused");
        await _cluster.WatchAsync(20);
        var before = _cluster.Faults;
        _cluster.ControlPlane.Status = new() { Conditions = [Condition("Degraded", "True", before)] };
        _cluster.Rule = _cluster.NewRule();
        await _cluster.WatchAsync(0);

        Assert.StartsWith("ApiServerUnreachable", before, StringComparison.Ordinal);
        Assert.Equal(before, _cluster.Faults);
    }

    [Theory]
    [InlineData("Ready", "False", "container runtime is down", "is not Ready")]
    [InlineData("Ready", "Unknown", "Kubelet stopped posting node status.", "is not Ready")]
    [InlineData("Ready", "False", NoPlugin, "is not Ready")]
    [InlineData("DiskPressure", "True", "kubelet has disk pressure", "has the condition DiskPressure")]
    [InlineData("MemoryPressure", "True", "kubelet has insufficient memory", "has the condition MemoryPressure")]
    public async Task Observe_ConditionOfAControlPlaneNode_QuotesTheKubelet(string type, string status, string message, string expected)
    {
        _cluster.KubeNodes[1].Status!.Conditions = [Condition(type, status, message)];
        await _cluster.ReportsAfterAsync(20, $"NodeNotReady: Node cp2 {expected}: {message} (");
    }

    [Fact]
    public async Task Observe_NetworkPolicy_IsANoticeOnlyWithCpctlsPodNetwork()
    {
        _cluster.ControlPlane.Spec.PodNetwork = new PodNetworkSpec();
        await _cluster.QuietAsync(20);
        Assert.Empty(_cluster.Notices);

        _cluster.PutNamed(ResourceTypes.NetworkPolicies, "shop", "deny");
        await _cluster.QuietAsync(20);
        Assert.StartsWith(
            "NetworkPolicyNotEnforced: no NetworkPolicy is enforced, such as shop/deny (",
            _cluster.Notices,
            StringComparison.Ordinal
        );

        _cluster.ControlPlane.Spec.PodNetwork = null;
        await _cluster.QuietAsync(20);
        Assert.Empty(_cluster.Notices);
    }

    [Fact]
    public async Task Observe_NoNetworkPlugin_IsOnlyANotice()
    {
        _cluster.KubeNodes.ForEach(node => node.Status!.Conditions = [Condition("Ready", "False", NoPlugin)]);
        foreach (var pod in new[] { "cp1", "cp2" })
            _cluster.PutPod("coredns", pod, new() { Conditions = [Condition("PodScheduled", "False")] }, isScheduled: false);

        await _cluster.QuietAsync(600);
        Assert.StartsWith("NoNetworkPlugin: ", _cluster.Notices, StringComparison.Ordinal);

        _cluster.KubeNodes[0].Status!.Conditions = [Condition("Ready", "False", $"[container runtime is down, {NoPlugin}]")];
        await _cluster.ReportsAfterAsync(20, "NodeNotReady: Node cp1 is not Ready: [container runtime is down");
    }

    [Fact]
    public async Task Observe_NetworkPluginIsLost_ReportsDns()
    {
        _cluster.KubeNodes.ForEach(node => node.Status!.Conditions = [Condition("Ready", "False", NoPlugin)]);
        foreach (var pod in new[] { "cp1", "cp2" })
            _cluster.PutPod("coredns", pod, new() { PodIP = "10.244.0.2" });

        await _cluster.ReportsAfterAsync(30, "PodsUnavailable: Deployment kube-system/coredns has 0 of 2 pods available");
    }

    [Fact]
    public async Task Observe_EveryNodeLosesItsNetworkPlugin_IsAFaultForTheNextLeaderToo()
    {
        await _cluster.WatchAsync(0);
        _cluster.KubeNodes.ForEach(node => node.Status!.Conditions = [Condition("Ready", "False", NoPlugin)]);
        await _cluster.ReportsAfterAsync(20, "NodeNotReady: Node cp1 is not Ready");

        _cluster.ControlPlane.Status = new() { Conditions = [Condition("Degraded", "True", _cluster.Faults)] };
        _cluster.Rule = _cluster.NewRule();
        await _cluster.ReportsAfterAsync(0, "NodeNotReady: Node cp1 is not Ready");
    }

    [Fact]
    public async Task Observe_NewWorker_HasTimeToStartItsNetworkPlugin()
    {
        var worker = _cluster.AddKubeNode("w1");
        (worker.Metadata.CreationTimestamp, worker.Status!.Conditions) = (
            _cluster.Time.GetUtcNow(),
            [Condition("Ready", "False", NoPlugin)]
        );

        await _cluster.ReportsAfterAsync(320, "WorkersNotReady: 1 of 1 workers take no pods: Node w1 is not Ready");
    }

    [Theory]
    [InlineData("Ready", "Unknown", 4, true)]
    [InlineData("DiskPressure", "True", 500, false)]
    [InlineData("DiskPressure", "True", 501, true)]
    public async Task Observe_WorkersAreDown_AreOneShortLineAndAFaultUnlessFewAreUnderPressure(
        string type,
        string status,
        int down,
        bool isFault
    )
    {
        Condition[] bad = type == "Ready" ? [Condition(type, status)] : [Condition(type, status), Condition("Ready", "True")];
        for (var number = 0; number < 1000; number++)
            _cluster.AddKubeNode($"w{number}").Status!.Conditions = number < down ? bad : [Condition("Ready", "True")];
        await _cluster.WatchAsync(20);

        var (line, other) = isFault ? (_cluster.Faults, _cluster.Notices) : (_cluster.Notices, _cluster.Faults);
        Assert.StartsWith($"WorkersNotReady: {down} of 1000 workers take no pods: Node w0 ", line, StringComparison.Ordinal);
        Assert.EndsWith($"; and {down - 3} more", line, StringComparison.Ordinal);
        Assert.Empty(other);
        Assert.Empty(_cluster.Rule.Problems(_cluster.ControlPlane, _cluster.Time.GetUtcNow()));
    }

    [Fact]
    public async Task Observe_PolicyRefusesPodsAndTheStatusIsStale_QuotesTheRefusal()
    {
        foreach (var node in new[] { "cp1", "cp2", "cp3" })
            await _cluster.Api.DeleteAsync(ResourceTypes.Pods, "kube-system", $"kube-proxy-{node}", Cancellation);
        _cluster.Warn(new() { Name = "kube-proxy" }, "FailedCreate", "violates PodSecurity", count: 1);

        await _cluster.ReportsAfterAsync(
            30,
            "PodsUnavailable: DaemonSet kube-system/kube-proxy has 0 of 3 pods available: its pods are refused: violates PodSecurity"
        );
    }

    [Theory]
    [InlineData("ImagePullBackOff", 0, 30, "ImagePullBackOff")]
    [InlineData("CrashLoopBackOff", 0, 30, "CrashLoopBackOff")]
    [InlineData("ContainerCreating", 3, 30, "FailedMount: no ConfigMap")]
    [InlineData("ContainerCreating", 1, 40, "it does not start")]
    public async Task Observe_OnePodIsNotReady_NamesNodeAndCause(string waiting, int warnings, int seconds, string cause)
    {
        _cluster.PutPod("kube-proxy", "cp2", Waiting(waiting));
        var uid = _cluster.Api.Get(ResourceTypes.Pods, "kube-system", "kube-proxy-cp2").Metadata.Uid;
        _cluster.Warn(new() { Uid = uid }, "FailedMount", "no ConfigMap", warnings);

        await _cluster.ReportsAfterAsync(
            seconds,
            $"PodsUnavailable: DaemonSet kube-system/kube-proxy has 2 of 3 pods available: its pod on cp2 is not ready: {cause}"
        );
    }

    [Theory]
    [InlineData("node boots", 120)]
    [InlineData("node changes", 120)]
    [InlineData("pod is new", 120)]
    [InlineData("all pods are new", 40)]
    public async Task Observe_PodStarts_HasTimeToPullItsImageIfTheStartIsOrdinary(string start, int seconds)
    {
        string[] nodes = start == "all pods are new" ? ["cp1", "cp2", "cp3"] : ["cp2"];
        foreach (var node in nodes)
        {
            await _cluster.Api.DeleteAsync(ResourceTypes.Pods, "kube-system", $"kube-proxy-{node}", Cancellation);
            _cluster.PutPod("kube-proxy", node, Waiting("ContainerCreating"), isNew: start.EndsWith("new", StringComparison.Ordinal));
        }

        if (start == "node boots")
            _cluster.KubeNodes[1].Status!.Conditions[0].LastTransitionTime = _cluster.Time.GetUtcNow();
        if (start == "node changes")
            _cluster.Nodes[1].Spec.TargetRevision = 2;

        await _cluster.ReportsAfterAsync(seconds, "PodsUnavailable: DaemonSet kube-system/kube-proxy");
    }

    [Fact]
    public async Task Observe_SecondDnsPodHasNoNode_IsNoFault()
    {
        _cluster.PutPod("coredns", "cp2", new() { Conditions = [Condition("PodScheduled", "False")] }, isScheduled: false);
        await _cluster.QuietAsync(300);
    }

    [Fact]
    public async Task Observe_DaemonSetIsDeleted_AsksForItOnceAndReportsIt()
    {
        await _cluster.WatchAsync(0);
        (_cluster.ControlPlane.Spec.Rollout.Paused, _cluster.ControlPlane.Spec.KubeProxy.Enabled) = (true, null);
        await _cluster.Api.DeleteAsync(ResourceTypes.DaemonSets, "kube-system", "kube-proxy", Cancellation);

        await _cluster.ReportsAfterAsync(30, "PodsUnavailable: the DaemonSet of kube-proxy does not exist");
        Assert.Equal(1, _cluster.Reapplied);
    }

    private void Unreachable(string problem)
    {
        foreach (var node in _cluster.Nodes.Skip(1))
            node.Status!.UnreachableApiServers = [new() { Endpoint = "10.0.0.1:6443", Problem = problem }];
    }
}
