using Cpctl.Bootstrap.Join;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Tests.Join;

[Trait("Category", "Unit")]
public sealed class EtcdPortCheckTests
{
    [Theory]
    [InlineData(TcpConnectResult.Answers, TcpConnectResult.Answers, TcpConnectResult.Answers, null)]
    [InlineData(TcpConnectResult.Answers, TcpConnectResult.Refuses, TcpConnectResult.Refuses, null)]
    [InlineData(TcpConnectResult.Silent, TcpConnectResult.Silent, TcpConnectResult.Silent, null)]
    [InlineData(TcpConnectResult.Answers, TcpConnectResult.Answers, TcpConnectResult.Silent, "not on 2380 (etcd)")]
    [InlineData(TcpConnectResult.Answers, TcpConnectResult.Silent, TcpConnectResult.Silent, "not on 2379 and 2380 (etcd)")]
    public void Judge_OnlyEtcdIsSilent_PointsToAFirewall(
        TcpConnectResult apiServer,
        TcpConnectResult clients,
        TcpConnectResult peers,
        string? expected
    )
    {
        var warning = EtcdPortCheck.Judge("10.0.0.1", apiServer, [(2379, clients), (2380, peers)]);
        if (expected is null)
            Assert.Null(warning);
        else
            Assert.Contains(expected, warning, StringComparison.Ordinal);
    }
}
