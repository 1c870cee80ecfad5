using Cpctl.Agent.LostObjects;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Joining;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.LostObjects;

/// <summary>
/// Somebody deletes the list of evicted nodes, or the namespace it is in: it bars stolen machines, and says what has yet to be rotated for
/// them.
/// </summary>
[Trait("Category", "Unit")]
public sealed class EvictedNodesRestorerTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeKubernetes _api = new();
    private readonly EvictedNodesRestorer _sut;

    public EvictedNodesRestorerTests()
    {
        Directory.CreateDirectory(_node.Paths.StateDirectory);
        _sut = new EvictedNodesRestorer(_api, work => work(_api), new EvictedNodesFile(_node.Paths), NullLogger.Instance);
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Ensure_TheListIsDeleted_IsThereAgain()
    {
        await EvictAsync("cp2", "cluster");
        await EvictAsync("cp3");
        await EnsureAsync();
        await DeleteAsync();
        await EnsureAsync();

        Assert.Equal(["cp2: cluster", "cp3: "], await ListAsync());
    }

    [Fact]
    public async Task Ensure_ANodeWasEvictedAfterTheDeletion_BothAreListed()
    {
        await EvictAsync("cp2", "cluster");
        await EnsureAsync();
        await DeleteAsync();
        await EvictAsync("w1", "cluster");
        await EnsureAsync();

        Assert.Equal(["cp2: cluster", "w1: cluster"], await ListAsync());
    }

    /// <summary>Docs/security.md says when that is safe.</summary>
    [Fact]
    public async Task Ensure_AFinishedEntryIsDeleted_StaysAway()
    {
        await EvictAsync("cp2");
        await EvictAsync("cp3");
        await EnsureAsync();
        await DeleteAsync();
        await EvictAsync("cp3");
        await EnsureAsync();

        Assert.Equal(["cp3: "], await ListAsync());
    }

    [Fact]
    public async Task Ensure_NobodyWasEvicted_WritesNothing()
    {
        await EnsureAsync();

        Assert.False(File.Exists(_node.Paths.EvictedNodesFile));
        Assert.Empty(_api.Writes);
    }

    private Task EvictAsync(string name, params string[] unrotated) =>
        new EvictedNodes(_api).PutAsync(
            new EvictedNode
            {
                Name = name,
                Uid = $"uid-{name}",
                Role = NodeRoles.ControlPlane,
                EvictedAt = DateTimeOffset.UnixEpoch,
                Unrotated = unrotated,
            },
            TestContext.Current.CancellationToken
        );

    private Task<bool> DeleteAsync() =>
        _api.DeleteAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, "evicted-nodes", TestContext.Current.CancellationToken);

    private async Task<IEnumerable<string>> ListAsync() =>
        (await new EvictedNodes(_api).ListAsync(TestContext.Current.CancellationToken))
            .Select(node => $"{node.Name}: {string.Join(' ', node.Unrotated)}")
            .Order(StringComparer.Ordinal);

    private Task EnsureAsync() => _sut.EnsureAsync(TestContext.Current.CancellationToken);
}
