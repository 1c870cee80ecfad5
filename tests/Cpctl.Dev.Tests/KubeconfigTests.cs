using Cpctl.DevCluster.Clusters;

namespace Cpctl.Dev.Tests;

[Trait("Category", "Unit")]
public sealed class KubeconfigTests
{
    [Theory]
    [InlineData("", "artifacts/dev/kubeconfig")]
    [InlineData("x-", "artifacts/dev/x-kubeconfig")]
    public void Path_OfAClusterWithAPrefix_IsItsOwn(string prefix, string expected) =>
        Assert.EndsWith(expected, Kubeconfig.PathOf(new ClusterSettings("any", prefix, "172.28.1")), StringComparison.Ordinal);
}
