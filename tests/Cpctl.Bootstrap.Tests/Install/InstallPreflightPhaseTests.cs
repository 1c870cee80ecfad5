using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.NodeLocal.Tests.Phases;

namespace Cpctl.Bootstrap.Tests.Install;

[Trait("Category", "Unit")]
public sealed class InstallPreflightPhaseTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Pass_AnEarlierBuildBegan_IsRefusedBeforeAnythingIsChanged()
    {
        TemporaryNode.Write(_node.Paths.Manifest("bootstrap-kube-apiserver"));

        var error = await Assert.ThrowsAsync<CpctlException>(PassAsync);

        Assert.Equal(ExitCode.Refused, error.Code);
        Assert.Null(SavedBootstrapSettings.TryLoad(_node.Paths));
    }

    [Fact]
    public async Task Pass_ThisBuildBegan_GoesOn()
    {
        TemporaryNode.Write(_node.Paths.Manifest("kube-apiserver-r1"));

        await PassAsync();

        Assert.NotNull(SavedBootstrapSettings.TryLoad(_node.Paths));
    }

    private async Task PassAsync()
    {
        var config = new ControlPlane { Spec = new ControlPlaneSpec { Version = "v1.21.0" } };
        using var journal = await InstallPreflightPhase.PassAsync(
            new SavedBootstrapSettings("cp1", "10.0.0.1", config, config),
            new NodeServices(TimeProvider.System, new FakeHost(), _node.Paths),
            new SilentProgress(),
            () => Task.CompletedTask
        );
    }
}
