using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.DevCluster.Releases;

namespace Cpctl.Dev.Tests.Benchmarks.Installs;

[Trait("Category", "Unit")]
public sealed class KubeadmBaselineTests
{
    [Theory]
    [InlineData("v1.20.2", "3.4.23", false)]
    [InlineData("v1.33.1", "3.5.30", false)]
    [InlineData("v1.34.3", "3.5.30", false)]
    [InlineData("v1.36.2", "3.5.30", true)]
    [InlineData("v1.36.2", "3.6.13", false)]
    public void Refusal_EtcdOlderThanKubeadmNeeds_SaysWhatToSet(string kubernetes, string etcd, bool isRefused) =>
        Assert.Equal(
            isRefused ? true : null,
            KubeadmBaseline
                .Refusal(new KubernetesRelease("/k", kubernetes), new EtcdRelease("/e", etcd))
                ?.Contains("ETCD_BIN_DIR", StringComparison.Ordinal)
        );
}
