using Cpctl.Agent.Registries;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.NodeObjects;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Registries;

[Trait("Category", "Unit")]
public sealed class RegistryHostsWriterTests : IDisposable
{
    private static readonly NodeImageRegistries Wanted = new([new RegistrySpec { Host = "registry.example.org" }], Pool: null);

    private readonly DirectoryInfo _root = TemporaryFolder.Create();
    private readonly SimulatedCri _cri;
    private readonly FakeTimeProvider _time = new();
    private readonly RegistryHostsWriter _keeper;

    public RegistryHostsWriterTests()
    {
        _cri = new SimulatedCri(new SimulatedNode(Paths));
        _keeper = new RegistryHostsWriter(new ContainerdRegistryConfig(Paths, _time), _cri, _time, NullLogger.Instance);
    }

    private NodePaths Paths => new(_root.FullName);

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task Keep_ContainerdThatDoesNotReadThem_IsToldUntilItDoes()
    {
        _cri.Settings = new() { ReadsRegistryHosts = false };
        Assert.True(await KeepAsync());
        Assert.StartsWith("containerd does not read /etc/containerd/certs.d", _keeper.Problem, StringComparison.Ordinal);
        Assert.False(await KeepAsync());

        _cri.Settings = new() { ReadsRegistryHosts = true };
        _time.Advance(TimeSpan.FromMinutes(2));
        await KeepAsync();
        Assert.Null(_keeper.Problem);
    }

    [Fact]
    public async Task Keep_FileInTheWay_IsToldAndHoldsNothingUp()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Paths.RegistryHostsDirectory)!);
        await File.WriteAllTextAsync(Paths.RegistryHostsDirectory, "", TestContext.Current.CancellationToken);

        Assert.False(await KeepAsync());
        Assert.NotNull(_keeper.Problem);
    }

    private Task<bool> KeepAsync() => _keeper.KeepAsync(Wanted, TestContext.Current.CancellationToken);
}
