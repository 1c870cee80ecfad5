using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.Status;

[Trait("Category", "Unit")]
public sealed class ControlPlaneStatusTests : IAsyncLifetime
{
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    private Condition Available => _cluster.Condition(ConditionTypes.Available);

    private Condition Progressing => _cluster.Condition(ConditionTypes.Progressing);

    private Condition Degraded => _cluster.Condition(ConditionTypes.Degraded);

    private Condition SpecValid => _cluster.Condition(ConditionTypes.SpecValid);

    public async ValueTask InitializeAsync() => await _cluster.WellAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Reconcile_AllIsWell_SaysSo()
    {
        await _cluster.ReconcilePoolsAsync();
        _cluster.Progress.Waves.Publish(BatchRolloutControllerKind.AddOns, []);
        _cluster.Progress.Waves.Publish(BatchRolloutControllerKind.Manifests, []);
        await _cluster.ReconcileStatusAsync();

        var status = _cluster.ControlPlane.Status!;
        Assert.Equal(
            [
                "Available=True",
                "Progressing=False",
                "Degraded=False",
                "Upgradeable=True",
                "EtcdConsistent=Unknown",
                "RolloutsComplete=True",
                "SpecValid=True",
                "Ready=True",
                "Stalled=False",
            ],
            status.Conditions.Select(condition => $"{condition.Type}={condition.Status}")
        );
        Assert.Equal((1, "v1.20.2", 1), (status.LatestRevision, status.Version, status.ObservedGeneration));
        Assert.Equal(
            ["cp1 1/1 True", "cp2 1/1 True"],
            status.Nodes.Select(node => $"{node.Name} {node.CurrentRevision}/{node.TargetRevision} {node.Ready}")
        );
        Assert.Equal(_cluster.Time.GetUtcNow().AddDays(1), status.SoonestCertificateExpiry);
        Assert.Equal("no lasting problems", Degraded.Message);
    }

    [Fact]
    public async Task Reconcile_NothingChanged_OnlyRenewsItEveryTenSeconds()
    {
        _cluster.Kubernetes.Writes.Clear();
        await _cluster.ReconcileStatusAsync();
        var before = _cluster.ControlPlane;
        _cluster.Time.Advance(TimeSpan.FromSeconds(9));
        await _cluster.ReconcileStatusAsync();
        Assert.Single(_cluster.Kubernetes.Writes);

        _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(2, _cluster.Kubernetes.Writes.Count);
        Assert.Equal((_cluster.Time.GetUtcNow(), "cp1"), (_cluster.ControlPlane.Status!.RenewedAt, _cluster.ControlPlane.Status.RenewedBy));
        Assert.True(
            StatusHeartbeatPolicy.IsOnlyRenewal(new InformerChange<ControlPlane>(WatchEventType.Modified, _cluster.ControlPlane, before))
        );
    }

    [Fact]
    public async Task Reconcile_TheStatusIsRefused_TheOperatorKnowsWhy()
    {
        _cluster.Kubernetes.AfterPatch = _ =>
            throw new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "controlplanes.cpctl.dev is forbidden");
        await Assert.ThrowsAsync<KubernetesApiException>(_cluster.ReconcileStatusAsync);
        Assert.Contains("is forbidden (403", _cluster.OperatorState.Now(leads: true, leaseProblem: null).Problem, StringComparison.Ordinal);

        _cluster.Kubernetes.AfterPatch = null;
        _cluster.Time.Advance(TimeSpan.FromSeconds(10));
        await _cluster.ReconcileStatusAsync();
        Assert.Null(_cluster.OperatorState.Now(leads: true, leaseProblem: null).Problem);
    }

    [Fact]
    public async Task Reconcile_SaidToBeSilent_TakesItsWordBack()
    {
        await _cluster.ReconcileStatusAsync();
        var patch = OperatorDownStatusBuilder.Patch(_cluster.ControlPlane, "no operator leads", _cluster.Time.GetUtcNow())!;
        await _cluster.Kubernetes.MergePatchStatusAsync(
            ResourceTypes.ControlPlanes,
            null,
            "cluster",
            patch,
            TestContext.Current.CancellationToken
        );
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(("False", "AsExpected"), (Degraded.Status, Degraded.Reason));
        Assert.Equal("True", Available.Status);
    }

    [Fact]
    public async Task Reconcile_AKmsPluginIsSilent_NamesNodeSocketAndReason()
    {
        var node = _cluster.Node("cp2");
        node.Status!.KmsPlugins =
        [
            new KmsPluginStatus { Endpoint = "unix:///run/kms/plugin.sock", Problem = "it does not answer: Connection refused" },
        ];
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("KmsPluginNotReady", Degraded.Reason);
        Assert.StartsWith(
            "the KMS plugin at unix:///run/kms/plugin.sock on cp2 can't be used: it does not answer: Connection refused (",
            Degraded.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reconcile_ConditionStays_KeepsItsTransitionTime()
    {
        await _cluster.ReconcileStatusAsync();
        var since = _cluster.Time.GetUtcNow();
        _cluster.Time.Advance(TimeSpan.FromSeconds(50));
        _cluster.PutNode("cp2", target: 1, runs: 1, ready: false);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(since, Available.LastTransitionTime);
        Assert.Equal(_cluster.Time.GetUtcNow(), Degraded.LastTransitionTime);
    }

    [Fact]
    public async Task Reconcile_RevisionFailed_SaysWhereAndWhyAndWhatToDo()
    {
        _cluster.SetSpec(StatusSteps.Changed("2h"));
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 2, runs: 1, failed: 2);
        _cluster.Progress.Step = new RolloutStep.Stopped("cp1", 2, "revision 2 failed on cp1");
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(("True", "RevisionFailed"), (Degraded.Status, Degraded.Reason));
        Assert.Contains(
            "revision 2 failed on cp1, which runs 1 again: kube-apiserver: exit code 1",
            Degraded.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("cpctl rollout retry", Degraded.Message, StringComparison.Ordinal);
        Assert.Equal(("False", "RevisionFailed"), (Progressing.Status, Progressing.Reason));
        Assert.Equal("False", _cluster.Condition(ConditionTypes.Upgradeable).Status);
    }

    [Theory]
    [InlineData(60, "the clock of cp2 is 60 minutes ahead of the clock of the leading operator")]
    [InlineData(-60, "the clock of cp2 is 60 minutes behind the clock of the leading operator")]
    public async Task Reconcile_AClockIsAnHourOff_SaysWhoseAndTheNodeIsHeardOf(int minutes, string told)
    {
        var off = TimeSpan.FromMinutes(minutes);
        _cluster.PutNode("cp2", target: 1, runs: 1, clock: off);
        await _cluster.ReconcileStatusAsync();
        _cluster.Time.Advance(TimeSpan.FromSeconds(30));
        _cluster.PutNode("cp1", target: 1, runs: 1);
        _cluster.PutNode("cp2", target: 1, runs: 1, clock: off);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("ClockDiffers", Degraded.Reason);
        Assert.StartsWith(told, Degraded.Message, StringComparison.Ordinal);

        _cluster.Time.Advance(TimeSpan.FromMinutes(2));
        _cluster.PutNode("cp1", target: 1, runs: 1);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("NodeSilent", Degraded.Reason);
    }

    [Fact]
    public async Task Reconcile_AgentFellSilent_SaysSinceWhen()
    {
        _cluster.Time.Advance(TimeSpan.FromMinutes(2));
        _cluster.PutNode("cp2", target: 1, runs: 1);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("NodeSilent", Degraded.Reason);
        Assert.Contains("cp1 has not reported since 2026-01-01T12:00:00Z", Degraded.Message, StringComparison.Ordinal);
        Assert.Equal("True", Available.Status);
    }

    [Fact]
    public async Task Reconcile_FieldOfALaterRelease_IsValidAndSaidToWait()
    {
        var spec = TestSpecs.Spec();
        spec.Kubelet = new KubeletSpec { Configuration = new JsonObject { ["seccompDefault"] = true } };
        _cluster.SetSpec(spec);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(
            ("True", "the spec can be rendered; spec.kubelet.seccompDefault has no effect before v1.22"),
            (SpecValid.Status, SpecValid.Message)
        );
    }

    [Theory]
    [InlineData(3, "True", "AsExpected")]
    [InlineData(2, "True", "AsExpected")]
    [InlineData(1, "False", "EtcdWithoutQuorum")]
    public async Task Reconcile_EtcdVoters_DecideAboutAvailabilityAndAreLeftAlone(int healthy, string status, string reason)
    {
        PutMembers([.. Enumerable.Range(1, 3).Select(i => Voter($"cp{i}", $"{i}", isHealthy: i <= healthy))]);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal((status, reason), (Available.Status, Available.Reason));
        Assert.Equal(3, _cluster.ControlPlane.Status!.Etcd!.Members.Count);
    }

    [Fact]
    public async Task Reconcile_MemberOfNoNode_IsReportedButNotBootstraps()
    {
        PutMembers(Voter("ghost", "9"), Voter("bootstrap", "8"));
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("EtcdMemberWithoutNode", Degraded.Reason);
        Assert.Contains("stop only a member that was added by hand", Degraded.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("bootstrap", Degraded.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reconcile_NodesOfTwoVersions_TellsTheLower()
    {
        _cluster.SetSpec(TestSpecs.Spec("v1.21.0"));
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 2, runs: 2);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("v1.20.2", _cluster.ControlPlane.Status!.Version);
    }

    /// <summary>
    /// A scheduler that cannot renew its lease ends, for the same reason for which an operator cannot hold its own: that is what is to be
    /// mended.
    /// </summary>
    [Fact]
    public async Task Reconcile_AComponentEndsForItsLeaseIsRefused_TheWebhookIsBlamed()
    {
        var node = _cluster.Node("cp2");
        node.Status!.Operator = new OperatorStatus
        {
            Problem =
                "the lease can't be held: Internal error occurred: failed calling webhook \"leases.example.com\": failed to call webhook: … (500 InternalError)",
        };
        node.Status.Components =
        [
            new ComponentStatus { Name = "kube-scheduler", Message = "it is not running yet" },
            new ComponentStatus { Name = "kube-apiserver", Message = "no answer" },
        ];
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("ComponentNotReady", Degraded.Reason);
        Assert.Contains(
            "kube-scheduler on cp2 is not ready: it is not running yet (it exits when it can't renew its lease",
            Degraded.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("\"leases.example.com\"", Degraded.Message, StringComparison.Ordinal);
        Assert.EndsWith(
            "kube-apiserver on cp2 is not ready: no answer (its log on the node shows more)",
            Degraded.Message,
            StringComparison.Ordinal
        );
    }

    private void PutMembers(params EtcdMemberStatus[] members) =>
        _cluster.Kubernetes.Put(
            ResourceTypes.ControlPlanes,
            _cluster.ControlPlane with
            {
                Status = new ControlPlaneStatus { Etcd = new EtcdClusterStatus { Members = members } },
            }
        );
}
