using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;

namespace Cpctl.Bootstrap.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class ProxyEnvironmentTests
{
    private const string Proxy = "http://proxy.example.org:3128";

    private readonly Dictionary<string, string> _environment = new(StringComparer.Ordinal)
    {
        ["HTTPS_PROXY"] = Proxy,
        ["NO_PROXY"] = "localhost",
    };

    [Fact]
    public void AddTo_Proxy_ReachesWhatConnectsToTheOutsideAndExceptsTheCluster()
    {
        var spec = AddTo(new ControlPlaneSpec());

        Assert.All([spec.ApiServer.ExtraEnv, spec.ControllerManager.ExtraEnv], own =>
            Assert.Equal(
                new() { ["HTTPS_PROXY"] = Proxy, ["NO_PROXY"] = "localhost,192.168.0.0/16,10.244.0.0/16,10.96.0.0/12,.svc,.cluster.local" },
                own.ToDictionary()
            )
        );
        Assert.Empty(spec.Scheduler.ExtraEnv);
        Assert.Empty(spec.Etcd.ExtraEnv);
    }

    [Fact]
    public void AddTo_ComponentHasAProxyOfItsOwn_KeepsIt()
    {
        var own = new Dictionary<string, string>(StringComparer.Ordinal) { ["https_proxy"] = "http://own.example.org" };

        var spec = AddTo(new ControlPlaneSpec { ApiServer = new ApiServerSpec { ExtraEnv = own } });

        Assert.Same(own, spec.ApiServer.ExtraEnv);
        Assert.Equal(Proxy, spec.ControllerManager.ExtraEnv["HTTPS_PROXY"]);
    }

    [Fact]
    public void AddTo_ComponentHasExceptionsOfItsOwn_KeepsThem()
    {
        var own = new Dictionary<string, string>(StringComparer.Ordinal) { ["NO_PROXY"] = "*" };

        Assert.Equal("*", AddTo(new ControlPlaneSpec { ApiServer = new ApiServerSpec { ExtraEnv = own } }).ApiServer.ExtraEnv["NO_PROXY"]);
    }

    [Fact]
    public void AddTo_NoProxy_ChangesNothing()
    {
        _environment.Remove("HTTPS_PROXY");
        var spec = new ControlPlaneSpec();

        Assert.Same(spec, AddTo(spec));
    }

    private ControlPlaneSpec AddTo(ControlPlaneSpec spec) => ProxyEnvironment.AddTo(spec, _environment.GetValueOrDefault, "192.168.7.11");
}
