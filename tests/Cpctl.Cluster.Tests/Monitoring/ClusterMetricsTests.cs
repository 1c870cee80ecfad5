using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Monitoring;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Metrics;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.Monitoring;

[Trait("Category", "Unit")]
public sealed class ClusterMetricsTests : IDisposable
{
    private readonly Meter _meter = new("test");
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    public void Dispose() => _meter.Dispose();

    [Fact]
    public async Task Leader_Serves_EveryMetricThatIsDeclared()
    {
        var text = await ExportAsync(leads: true);

        Assert.All(ClusterMetrics.All, metric =>
            Assert.Contains($"\n{metric.Name}{(metric.Labels.Count > 0 ? "{" : " ")}", text, StringComparison.Ordinal)
        );
        Assert.Contains("cpctl_node_failed_revision{node=\"cp1\"} 1\n", text, StringComparison.Ordinal);
        Assert.Contains(
            "cpctl_controlplane_condition{condition=\"Degraded\",status=\"True\",reason=\"RevisionFailed\"} 1\n",
            text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task OtherOperators_Serve_Nothing()
    {
        var text = await ExportAsync(leads: false);

        Assert.All(text.Split('\n', StringSplitOptions.RemoveEmptyEntries), line => Assert.StartsWith("#", line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Rollout_IsTimed_FromItsFirstDecisionToItsLast()
    {
        using var sut = new MetricExporter(_meter);
        _ = new RolloutMetrics(_meter, _cluster.Progress, () => true, _cluster.Time);
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        _cluster.SetSpec(TestSpecs.Spec("v1.20.3"));
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReconcileRolloutAsync();
        Assert.Contains("cpctl_rollout_phase{phase=\"moving\"} 1\n", sut.Write(), StringComparison.Ordinal);

        _cluster.Time.Advance(TimeSpan.FromSeconds(42));
        _cluster.PutNode("cp1", target: 2, runs: 2);
        await _cluster.ReconcileRolloutAsync();

        var text = sut.Write();
        Assert.Contains("cpctl_rollout_phase{phase=\"settled\"} 1\n", text, StringComparison.Ordinal);
        Assert.Contains("cpctl_rollout_phase{phase=\"moving\"} 0\n", text, StringComparison.Ordinal);
        Assert.Contains("cpctl_rollout_duration_seconds_sum{result=\"complete\"} 42\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Clock_AnotherLeads_ForgetsWhatItTimed()
    {
        var time = new FakeTimeProvider();
        var sut = new RolloutTimer(time);
        sut.Decided(new RolloutStep.Wait("busy"));
        sut.Forget();

        Assert.Null(sut.Decided(new RolloutStep.Settled()));
    }

    [Theory]
    [InlineData(DisruptionBlocker.None, "waiting")]
    [InlineData(DisruptionBlocker.VoterBehind, "gated")]
    public void PhaseOf_Wait_DependsOnTheGate(DisruptionBlocker refusal, string expected) =>
        Assert.Equal(expected, RolloutMetrics.PhaseOf(new RolloutStep.Wait("why", refusal)));

    private async Task<string> ExportAsync(bool leads)
    {
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: null, failed: 1);
        await _cluster.ReconcileRolloutAsync();
        await _cluster.ReconcileStatusAsync();
        var filling = _cluster.ControlPlane.Status! with { Etcd = new() { Growth = new() { FullAt = _cluster.Time.GetUtcNow() } } };
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, _cluster.ControlPlane with { Status = filling });

        var text = "";
        await _cluster.WithAsync(caches =>
        {
            _ = new ClusterMetrics(_meter, caches.ControlPlanes, caches.Nodes, _cluster.Clocks, caches.Revisions, () => leads);
            using var sut = new MetricExporter(_meter);
            text = sut.Write();
            return Task.CompletedTask;
        });
        return text;
    }
}
