using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Tests.HealthChecks;

[Trait("Category", "Unit")]
public sealed class AddOnDeletionTests
{
    private const string Rbac = "rbac.authorization.k8s.io";

    private readonly WatchedCluster _cluster = new();

    [Theory]
    [InlineData(Rbac, "clusterrolebindings", null, "cpctl:kube-proxy")]
    [InlineData(Rbac, "clusterrolebindings", null, "cpctl:coredns")]
    [InlineData(Rbac, "clusterroles", null, "cpctl:coredns")]
    [InlineData("", "services", "kube-system", "kube-dns")]
    public async Task Observe_NeededObjectIsDeleted_AsksForItOnceEachTime(string group, string plural, string? ns, string name)
    {
        for (var deletions = 1; deletions <= 2; deletions++)
        {
            _cluster.PutRolesAndServices();
            await _cluster.WatchAsync(20);
            Assert.Equal(deletions - 1, _cluster.Reapplied);

            await _cluster.Api.DeleteAsync(ResourceTypes.Any(group, "v1", plural, ns is not null), ns, name, Cancellation);
            await _cluster.WatchAsync(20);
            Assert.Equal(deletions, _cluster.Reapplied);
        }
    }

    [Fact]
    public async Task Observe_ClusterWithoutKubeProxy_DoesNotAskForItsBinding()
    {
        await _cluster.Api.DeleteAsync(ResourceTypes.DaemonSets, "kube-system", "kube-proxy", Cancellation);
        await _cluster.Api.DeleteAsync(ResourceTypes.ClusterRoleBindings, null, "cpctl:kube-proxy", Cancellation);

        await _cluster.WatchAsync(20);

        Assert.Equal(0, _cluster.Reapplied);
    }
}
