using Cpctl.Recovery.Objects;
using Cpctl.Recovery.Rehearsal;
using Cpctl.Recovery.Tests.ObjectRestore.Real;

namespace Cpctl.Recovery.Tests.Rehearsal;

/// <summary>The observer against a real API server and real controllers. An edit stands in for what a new release would change.</summary>
[Trait("Category", "Etcd")]
[Trait("Category", "Long")]
public sealed class RealCopyObserverTests(RealCluster cluster) : IClassFixture<RealCluster>
{
    [Fact]
    public async Task Observe_OnlyTheSecondRunRevisesAStatefulSet_ReportsThatAndNothingElse()
    {
        var (tenant, token) = (await cluster.NewTenantAsync(), TestContext.Current.CancellationToken);
        await tenant.CreateAsync("statefulsets", "db", Tenant.Workload("db", 1));
        await tenant.UntilPodsAsync(1);
        await tenant.UntilAsync("statefulsets", "db", set => set?["status"]?["updateRevision"] is not null);
        using var client = cluster.Api.Connect();

        var control = await ClusterCopyObserver.AfterAsync(
            client,
            await ClusterCopyObserver.BeforeAsync(client, token),
            TimeProvider.System,
            token
        );
        var before = await ClusterCopyObserver.BeforeAsync(client, token);
        await tenant.PatchAsync("statefulsets", "db", """{"spec": {"template": {"metadata": {"annotations": {"new": "default"}}}}}""");
        var candidate = await ClusterCopyObserver.AfterAsync(client, before, TimeProvider.System, token);

        var name = new ObjectName("statefulsets.apps", tenant.Name, "db");
        var finding = Assert.Single(RehearsalComparison.Of("v1.33.4", "v1.34.0", control, candidate).Findings);
        Assert.Equal(("Rollout", true, name.ToString()), (finding.Kind, finding.Harmful, finding.Object));
        Assert.Null(control.Unsettled);
        Assert.Null(control.Before.DryRuns[(name, "create")]);
        Assert.Null(control.Before.DryRuns[(name, "update")]);
        Assert.Contains(name, control.Before.Written[(name.Kind, "apps/v1")]);
    }
}
