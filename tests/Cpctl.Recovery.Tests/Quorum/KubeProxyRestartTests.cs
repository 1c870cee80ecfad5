using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.Tests.Quorum;

[Trait("Category", "Unit")]
public sealed class KubeProxyRestartTests
{
    [Theory]
    [InlineData(false, "dns tenant")]
    [InlineData(true, "proxy dns tenant")]
    public async Task Run_StopsOnlyTheClustersKubeProxy_AndOnlyWarnsOfAnError(bool isRuntimeDown, string left)
    {
        var cri = new FakeCri
        {
            Pods = { "proxy", "dns", "tenant" },
            Containers =
            {
                ["proxy"] = ("kube-system", "kube-proxy"),
                ["dns"] = ("kube-system", "coredns"),
                ["tenant"] = ("shop", "kube-proxy"),
            },
            Fault = isRuntimeDown ? new CriException("down", isUnreachable: true) : null,
        };

        var warning = await KubeProxyRestart.RunAsync(cri, TestContext.Current.CancellationToken);

        Assert.Equal(left, string.Join(' ', cri.Pods));
        Assert.Equal(isRuntimeDown ? "kube-proxy was not restarted: down" : "", warning.Split('.')[0]);
    }
}
