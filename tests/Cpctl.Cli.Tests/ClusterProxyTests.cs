using Cpctl.Cli.Services;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.TestSupport;

namespace Cpctl.Cli.Tests;

/// <summary>Which API calls go through the shell's proxy.</summary>
[Trait("Category", "Unit")]
public sealed class ClusterProxyTests : IDisposable
{
    private const string Server = "http://api.invalid:6443";

    private const string Kubeconfig = $$$"""
        current-context: c
        contexts: [{name: c, context: {cluster: c}}]
        clusters: [{name: c, cluster: {server: "{{{Server}}}"}}]
        """;

    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Command_AnotherCluster_IsReachedThroughTheProxy()
    {
        var asked = "";
        using var proxy = new TestServer(request =>
        {
            asked = request;
            return TestServer.Response(200, """{"metadata": {}, "items": []}""", "Content-Type: application/json\r\n");
        });
        _host.Variables["HTTP_PROXY"] = proxy.Host;
        var file = TemporaryNode.Write(_node.Paths.At("config"), Kubeconfig);

        var run = await CommandRun.OfAsync(_node, _host, "token", "list", "--kubeconfig", file);

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.StartsWith($"GET {Server}/api/", asked, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "other.invalid:6443", true)]
    [InlineData(false, "api.invalid:6443", true)]
    [InlineData(false, "other.invalid:6443", false)]
    public void ProxiesFor_OnANode_ReachesOnlyItsOwnClusterDirectly(bool isAdminConf, string ownEndpoint, bool isDirect)
    {
        _host.Variables["HTTP_PROXY"] = "proxy.invalid";
        new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, ownEndpoint).Save(_node.Paths);
        var file = TemporaryNode.Write(isAdminConf ? _node.Paths.AdminKubeconfig : _node.Paths.At("config"), Kubeconfig);
        var services = new CliServices(TestConsole.Silent, TimeProvider.System, _host, _node.Paths);
        var cluster = new ClusterTarget(file);

        var proxies = ClusterConnection.ProxiesFor(services, cluster, ClusterConnection.AccessOf(services, cluster));

        Assert.Equal(isDirect, proxies.IsBypassed(new Uri(Server)));
    }
}
