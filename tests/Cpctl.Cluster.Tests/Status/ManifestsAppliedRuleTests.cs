using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Manifests;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Status;

[Trait("Category", "Unit")]
public class ManifestsAppliedRuleTests
{
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    private Condition ManifestsApplied => _cluster.Condition(ConditionTypes.ManifestsApplied);

    [Fact]
    public async Task Reconcile_RefusedObjects_AreToldAndNeitherDegradeNorStopAnything()
    {
        _cluster.PutNode("cp1", target: 1, runs: 1);
        await _cluster.ReconcileStatusAsync();
        var before = _cluster.ControlPlane.Status!.Conditions;
        await ReconcileAsync(new(2, 7, ["a", "b", "c", "d", "e"], []));

        var after = _cluster.ControlPlane.Status!.Conditions;
        Assert.Equal(
            "ManifestsApplied False ManifestsRefused a; b; c; and 2 more, which the log of the leading operator lists",
            Assert.Single(
                after.Except(before).Select(condition => $"{condition.Type} {condition.Status} {condition.Reason} {condition.Message}")
            )
        );
    }

    [Theory]
    [InlineData(0, 0, "", null)]
    [InlineData(2, 7, "", "True AsExpected 7 objects of 2 sets are applied")]
    [InlineData(
        0,
        0,
        "Namespace n",
        "True ObjectsKept 0 objects of 0 sets are applied; in no set any more, but kept because others may need them or their data: Namespace n; "
    )]
    public async Task Reconcile_Report_GivesTheCondition(int sets, int applied, string kept, string? expected)
    {
        await ReconcileAsync(new(sets, applied, [], kept.Length == 0 ? [] : [kept]));

        var condition = _cluster.ControlPlane.Status!.Conditions.SingleOrDefault(one => one.Type == ConditionTypes.ManifestsApplied);
        Assert.StartsWith(
            expected ?? "none",
            condition is null ? "none" : $"{condition.Status} {condition.Reason} {condition.Message}",
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reconcile_WorkloadWithoutPods_IsTold()
    {
        await ReconcileAsync(new(1, 4, [], []) { Stopped = ["DaemonSet kube-system/kube-proxy has 0 of 3 pods available"] });

        Assert.Equal((ConditionStatus.True, ConditionReasons.NoPods), (ManifestsApplied.Status, ManifestsApplied.Reason));
        Assert.StartsWith(
            "4 objects of 1 sets are applied, but DaemonSet kube-system/kube-proxy has 0 of 3 pods available; ",
            ManifestsApplied.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reconcile_WorkloadWithoutPods_HidesNoObjectThatIsKept()
    {
        await ReconcileAsync(new(1, 4, [], ["Namespace n"]) { Stopped = ["Deployment a/b has 0 of 1 pods available"] });

        Assert.Equal(ConditionReasons.NoPods, ManifestsApplied.Reason);
        Assert.Contains("Deployment a/b has 0 of 1 pods available", ManifestsApplied.Message, StringComparison.Ordinal);
        Assert.Contains(
            "kept because others may need them or their data: Namespace n; ",
            ManifestsApplied.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reconcile_KeptSet_IsANoticeWithTheCommandAlsoUnderANewLeader()
    {
        await ReconcileAsync(new(0, 0, [], []) { KeptSets = [new RetainedManifestSet("net", "kubectl delete it")] });
        await ReconcileAsync(report: null);

        var notice = Assert.Single(_cluster.ControlPlane.Status!.Notices, one => one.Reason == NoticeReasons.SetKept);
        Assert.Matches("^set net has left the spec.*`kubectl delete it`", notice.Message);
        Assert.Equal((ConditionStatus.True, ConditionReasons.ObjectsKept), (ManifestsApplied.Status, ManifestsApplied.Reason));
    }

    [Fact]
    public async Task Reconcile_NewCluster_SaysThatNothingIsAppliedYet()
    {
        var spec = TestSpecs.Spec();
        spec.Manifests = [new ManifestsReference { Name = "network", ConfigMap = "flannel" }];
        var cluster = new FakeCluster(spec);
        await cluster.ReconcileStatusAsync();

        Assert.Equal(ConditionReasons.Starting, cluster.Condition(ConditionTypes.ManifestsApplied).Reason);
    }

    private Task ReconcileAsync(ManifestReconcileResult? report)
    {
        _cluster.Manifests = report;
        return _cluster.ReconcileStatusAsync();
    }
}
