using Cpctl.Agent.Endpoint;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Agent.Tests.Endpoint;

[Trait("Category", "Unit")]
public sealed class FirstNodeIsolationTests
{
    [Fact]
    public void Node_UntilItsTemporaryEtcdIsGone_UsesOnlyItsOwnServer()
    {
        using var files = new TemporaryNode();
        var node = new NodeIdentity("cp4", "10.0.0.4", NodeRole.ControlPlane, Guid.Empty, "10.0.0.9:6443");
        var servers = ApiServerList.Complete([new("https://10.0.0.1:6443")], node);

        TemporaryNode.Write(files.Paths.BootstrapEtcdEndpointFile, "https://10.0.0.4:12379\n");
        Assert.Equal([new("https://127.0.0.1:6443")], FirstNodeIsolation.Allowed(files.Paths, servers));
        Assert.Empty(FirstNodeIsolation.Fallback(files.Paths, node));

        File.Delete(files.Paths.BootstrapEtcdEndpointFile);
        Assert.Equal(servers, FirstNodeIsolation.Allowed(files.Paths, servers));
        Assert.Equal([new("https://10.0.0.9:6443")], FirstNodeIsolation.Fallback(files.Paths, node));
    }
}
