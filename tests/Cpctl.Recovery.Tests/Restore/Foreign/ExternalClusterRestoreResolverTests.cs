using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.Foreign;

namespace Cpctl.Recovery.Tests.Restore.Foreign;

[Trait("Category", "Unit")]
public sealed class ExternalClusterRestoreResolverTests : IDisposable
{
    private const string Snapshot = "a snapshot of yesterday";
    private static readonly ControlPlane Config = new()
    {
        Spec = new ControlPlaneSpec
        {
            Version = "v1.20.2",
            Images = new ImagesSpec { Cpctl = "local/cpctl:1" },
        },
    };
    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new() { HostName = "Fresh1" };

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Resolve_BareMachine_TheConfigurationFromHere()
    {
        var request = await ResolveAsync();

        var record = request.Record;
        Assert.False(request.IsResumed);
        Assert.Equal(("fresh1", "10.0.0.1"), (record.NodeName, record.NodeIp));
        Assert.Equal(new RestoreOrigin(Snapshot, 0, 1), record.Restored);
        Assert.Equal("10.0.0.1:6443", record.ControlPlane.Spec.ControlPlaneEndpoint);
        Assert.Null(record.Given.Spec.ControlPlaneEndpoint);
        Assert.False(record.ControlPlane.Spec.KubeProxy.Enabled);
    }

    [Fact]
    public async Task Resolve_TheSameWasBegun_GoesOnWithItsRecord()
    {
        (await ResolveAsync()).Record.Save(_node.Paths);
        new NodeIdentity("fresh1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443").Save(_node.Paths);

        Assert.True((await ResolveAsync()).IsResumed);
    }

    [Fact]
    public async Task Resolve_BegunWithOtherSettings_RefusedAndSaysWhich()
    {
        (await ResolveAsync()).Record.Save(_node.Paths);

        var refused = await Assert.ThrowsAsync<CpctlException>(() =>
            ResolveAsync(config: Config with { Spec = Config.Spec with { ClusterName = "other" } })
        );

        Assert.Equal(ExitCode.Refused, refused.Code);
        Assert.Contains("clusterName", refused.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resolve_AnotherSnapshotWasBegun_Refused()
    {
        (await ResolveAsync()).Record.Save(_node.Paths);

        Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync(snapshot: "another"))).Code);
    }

    [Fact]
    public async Task Resolve_MachineIsANode_Refused()
    {
        new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443").Save(_node.Paths);

        Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => ResolveAsync())).Code);
    }

    [Fact]
    public void RestoredOn_NameOfAWorker_TakesThatWorkerOut()
    {
        var facts = new ForeignSnapshotContent(
            null,
            [new("cp1", true, null), new("w1", false, null), new("w2", false, null)],
            null,
            [],
            [],
            false
        );

        Assert.Equal(["cp1", "w1"], facts.RestoredOn("w1").ControlPlaneNodes.Select(node => node.Name));
    }

    private Task<BootstrapRequestResolver.BootstrapInput> ResolveAsync(string snapshot = Snapshot, ControlPlane? config = null) =>
        new ExternalClusterRestoreResolver(_host, new FakeCri(), _node.Paths).ResolveAsync(
            new RestoreArguments("file", [], null, null, Yes: true, DryRun: false),
            snapshot,
            config ?? Config,
            TestContext.Current.CancellationToken
        );
}
