using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Status;

[Trait("Category", "Unit")]
public class ControlPlaneStatusTests
{
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    [Fact]
    public async Task Reconcile_AllIsWell_SaysSo()
    {
        await _cluster.WellAsync();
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
    }

    [Fact]
    public async Task Reconcile_NothingChanged_OnlyRenewsItEveryTenSeconds()
    {
        await _cluster.WellAsync();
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
        await _cluster.WellAsync();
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
        await _cluster.WellAsync();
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

        Assert.Equal(
            ("False", "AsExpected"),
            (_cluster.Condition(ConditionTypes.Degraded).Status, _cluster.Condition(ConditionTypes.Degraded).Reason)
        );
        Assert.Equal("True", _cluster.Condition(ConditionTypes.Available).Status);
    }

    [Fact]
    public async Task Reconcile_AKmsPluginIsSilent_NamesNodeSocketAndReason()
    {
        await _cluster.WellAsync();
        var node = _cluster.Node("cp2");
        node.Status!.KmsPlugins =
        [
            new KmsPluginStatus { Endpoint = "unix:///run/kms/plugin.sock", Problem = "it does not answer: Connection refused" },
        ];
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("KmsPluginNotReady", _cluster.Condition(ConditionTypes.Degraded).Reason);
        Assert.StartsWith(
            "the KMS plugin at unix:///run/kms/plugin.sock on cp2 can't be used: it does not answer: Connection refused (",
            _cluster.Condition(ConditionTypes.Degraded).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reconcile_ConditionStays_KeepsItsTransitionTime()
    {
        await _cluster.WellAsync();
        await _cluster.ReconcileStatusAsync();
        var since = _cluster.Time.GetUtcNow();
        _cluster.Time.Advance(TimeSpan.FromSeconds(50));
        _cluster.PutNode("cp2", target: 1, runs: 1, ready: false);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(since, _cluster.Condition(ConditionTypes.Available).LastTransitionTime);
        Assert.Equal(_cluster.Time.GetUtcNow(), _cluster.Condition(ConditionTypes.Degraded).LastTransitionTime);
    }

    [Fact]
    public async Task Reconcile_RevisionFailed_SaysWhereAndWhyAndWhatToDo()
    {
        await _cluster.WellAsync();
        _cluster.SetSpec(StatusSteps.Changed("2h"));
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 2, runs: 1, failed: 2);
        _cluster.Progress.Step = new RolloutStep.Stopped("cp1", 2, "revision 2 failed on cp1");
        await _cluster.ReconcileStatusAsync();

        var degraded = _cluster.Condition(ConditionTypes.Degraded);
        Assert.Equal(("True", "RevisionFailed"), (degraded.Status, degraded.Reason));
        Assert.Contains(
            "revision 2 failed on cp1, which runs 1 again: kube-apiserver: exit code 1",
            degraded.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("cpctl rollout retry", degraded.Message, StringComparison.Ordinal);
        Assert.Equal(
            ("False", "RevisionFailed"),
            (_cluster.Condition(ConditionTypes.Progressing).Status, _cluster.Condition(ConditionTypes.Progressing).Reason)
        );
        Assert.Equal("False", _cluster.Condition(ConditionTypes.Upgradeable).Status);
    }

    [Theory]
    [InlineData(60, "the clock of cp2 is 60 minutes ahead of the clock of the leading operator")]
    [InlineData(-60, "the clock of cp2 is 60 minutes behind the clock of the leading operator")]
    public async Task Reconcile_AClockIsAnHourOff_SaysWhoseAndTheNodeIsHeardOf(int minutes, string told)
    {
        var off = TimeSpan.FromMinutes(minutes);
        await _cluster.WellAsync();
        _cluster.PutNode("cp2", target: 1, runs: 1, clock: off);
        await _cluster.ReconcileStatusAsync();
        _cluster.Time.Advance(TimeSpan.FromSeconds(30));
        _cluster.PutNode("cp1", target: 1, runs: 1);
        _cluster.PutNode("cp2", target: 1, runs: 1, clock: off);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("ClockDiffers", _cluster.Condition(ConditionTypes.Degraded).Reason);
        Assert.StartsWith(told, _cluster.Condition(ConditionTypes.Degraded).Message, StringComparison.Ordinal);

        _cluster.Time.Advance(TimeSpan.FromMinutes(2));
        _cluster.PutNode("cp1", target: 1, runs: 1);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("NodeSilent", _cluster.Condition(ConditionTypes.Degraded).Reason);
    }

    [Fact]
    public async Task Reconcile_AgentFellSilent_SaysSinceWhen()
    {
        await _cluster.WellAsync();
        _cluster.Time.Advance(TimeSpan.FromMinutes(2));
        _cluster.PutNode("cp2", target: 1, runs: 1);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("NodeSilent", _cluster.Condition(ConditionTypes.Degraded).Reason);
        Assert.Contains(
            "cp1 has not reported since 2026-01-01T12:00:00Z",
            _cluster.Condition(ConditionTypes.Degraded).Message,
            StringComparison.Ordinal
        );
        Assert.Equal("True", _cluster.Condition(ConditionTypes.Available).Status);
    }

    [Fact]
    public async Task Reconcile_FieldOfALaterRelease_IsValidAndSaidToWait()
    {
        await _cluster.WellAsync();
        var spec = TestSpecs.Spec();
        spec.Kubelet = new KubeletSpec { Configuration = new JsonObject { ["seccompDefault"] = true } };
        _cluster.SetSpec(spec);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(
            ("True", "the spec can be rendered; spec.kubelet.seccompDefault has no effect before v1.22"),
            (_cluster.Condition(ConditionTypes.SpecValid).Status, _cluster.Condition(ConditionTypes.SpecValid).Message)
        );
    }

    [Fact]
    public async Task Reconcile_SpecBreaksARule_SaysWhich()
    {
        await _cluster.WellAsync();
        var spec = TestSpecs.Spec();
        spec.Networking = new NetworkingSpec { DnsDomain = "other.local" };
        _cluster.SetSpec(spec);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(
            ("False", "Invalid"),
            (_cluster.Condition(ConditionTypes.SpecValid).Status, _cluster.Condition(ConditionTypes.SpecValid).Reason)
        );
        Assert.Contains("spec.networking.dnsDomain", _cluster.Condition(ConditionTypes.SpecValid).Message, StringComparison.Ordinal);
        Assert.Equal("SpecInvalid", _cluster.Condition(ConditionTypes.Upgradeable).Reason);
    }

    [Theory]
    [InlineData(3, "True", "AsExpected")]
    [InlineData(2, "True", "AsExpected")]
    [InlineData(1, "False", "EtcdWithoutQuorum")]
    public async Task Reconcile_EtcdVoters_DecideAboutAvailability(int healthy, string status, string reason)
    {
        await _cluster.WellAsync();
        PutMembers([
            .. Enumerable
                .Range(1, 3)
                .Select(i => new EtcdMemberStatus
                {
                    Name = $"cp{i}",
                    Id = $"{i}",
                    Healthy = i <= healthy,
                }),
        ]);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal(
            (status, reason),
            (_cluster.Condition(ConditionTypes.Available).Status, _cluster.Condition(ConditionTypes.Available).Reason)
        );
    }

    [Fact]
    public async Task Reconcile_MemberOfNoNode_IsReportedButNotBootstraps()
    {
        await _cluster.WellAsync();
        PutMembers(
            new()
            {
                Name = "ghost",
                Id = "9",
                Healthy = true,
            },
            new()
            {
                Name = "bootstrap",
                Id = "8",
                Healthy = true,
            }
        );
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("EtcdMemberWithoutNode", _cluster.Condition(ConditionTypes.Degraded).Reason);
        Assert.DoesNotContain("bootstrap", _cluster.Condition(ConditionTypes.Degraded).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reconcile_EtcdsPartOfTheStatus_IsLeftAlone()
    {
        await _cluster.WellAsync();
        PutMembers(
            new EtcdMemberStatus
            {
                Name = "cp1",
                Id = "1",
                Healthy = true,
            }
        );
        await _cluster.ReconcileStatusAsync();

        Assert.Single(_cluster.ControlPlane.Status!.Etcd!.Members);
    }

    [Fact]
    public async Task Reconcile_NodesOfTwoVersions_TellsTheLower()
    {
        await _cluster.WellAsync();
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
        await _cluster.WellAsync();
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

        var degraded = _cluster.Condition(ConditionTypes.Degraded);
        Assert.Equal("ComponentNotReady", degraded.Reason);
        Assert.Contains(
            "kube-scheduler on cp2 is not ready: it is not running yet (it exits when it can't renew its lease",
            degraded.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("\"leases.example.com\"", degraded.Message, StringComparison.Ordinal);
        Assert.EndsWith(
            "kube-apiserver on cp2 is not ready: no answer (its log on the node shows more)",
            degraded.Message,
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
