using System.Globalization;
using Cpctl.Agent.LostObjects;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Tests;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.LostObjects;

/// <summary>Nodes recreate the ControlPlane after somebody has deleted it together with its CRD.</summary>
[Trait("Category", "Unit")]
public sealed class ControlPlaneRestorerTests : IDisposable
{
    private static readonly DateTimeOffset Made = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly TemporaryNode _node = new();
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new(Made.AddDays(30));
    private readonly ControlPlaneRestorer _sut;

    public ControlPlaneRestorerTests() =>
        _sut = new(_api, work => work(_api), new ControlPlaneDiskCopy(_node.Paths, _time), NullLogger.Instance);

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Ensure_ItWentWithItsDefinition_IsMadeAgainAsItWas()
    {
        Define(Made.AddMinutes(-1));
        await CopyAndLoseAsync();
        await EnsureAsync();
        Assert.Null(await FindAsync());

        Define(_time.GetUtcNow());
        await EnsureAsync();

        var again = Assert.IsType<ControlPlane>(await FindAsync());
        Assert.Equal("v1.20.2", again.Spec.Version);
        Assert.Equal(["team"], again.Metadata.Annotations!.Keys);
    }

    [Theory]
    [InlineData("alone")] // deleted by a user who will recreate it
    [InlineData("long ago")] // this node was off, so others may have a newer copy
    [InlineData("being deleted")]
    public async Task Ensure_ItIsNotThisNodesToMake_StaysAway(string how)
    {
        Define(Made.AddMinutes(-1));
        await CopyAndLoseAsync();
        if (how != "alone")
            Define(_time.GetUtcNow(), isDeleted: how == "being deleted");
        if (how == "long ago")
            _time.Advance(ControlPlaneDiskCopy.Fresh + TimeSpan.FromSeconds(1));

        await EnsureAsync();

        Assert.Null(await FindAsync());
    }

    [Theory]
    [InlineData("u1/3", true)]
    [InlineData("u1/4", false)]
    [InlineData("u1/3 " + PauseAnnotation.Rollout, false)]
    [InlineData("u2/3", false)]
    public async Task Ensure_CopyIsOld_IsUsedIfTheOperatorSawNoLaterSpec(string seen, bool isUsed)
    {
        await CopyAndLoseAsync();
        _time.Advance(TimeSpan.FromHours(1));
        Define(_time.GetUtcNow());
        PutStatusCopy("1", "spec", seen);

        await EnsureAsync();

        Assert.Equal(isUsed, await FindAsync() is not null);
    }

    [Theory]
    [InlineData("1", """{"updates":{"target":{"kubernetes":"v1.34.3"}}}""", "v1.34.1")]
    [InlineData("2", """{"updates":{"target":{"kubernetes":"v1.34.3"}}}""", "v1.34.3")]
    [InlineData("1", "{}", "v1.34.3")]
    [InlineData("1", "{", "v1.34.3")]
    public async Task Ensure_AfterAnAutomaticUpdate_SpecHasItUnlessTheStatusCopyDoes(string format, string status, string version)
    {
        var saved = JsonRecordReader.Load(ReleaseFixture.PathOf("", "control-plane-copy-v1beta1.json"), ApiJson.Default.ControlPlane);
        new ControlPlaneDiskCopy(_node.Paths, _time).Keep(saved!);
        Define(_time.GetUtcNow());
        PutStatusCopy(format, "status.json", status);

        await EnsureAsync();

        Assert.Equal(version, (await FindAsync())!.Spec.Version);
    }

    [Fact]
    public async Task Ensure_SomebodyMadeItAnewMeanwhile_StaysHis()
    {
        Define(Made.AddMinutes(-1));
        await CopyAndLoseAsync();
        Define(_time.GetUtcNow());

        // Between this node's look and its write.
        var sut = new ControlPlaneRestorer(
            _api,
            work =>
            {
                Put("v1.21.0");
                return work(_api);
            },
            new ControlPlaneDiskCopy(_node.Paths, _time),
            NullLogger.Instance
        );
        await sut.EnsureAsync(TestContext.Current.CancellationToken);

        Assert.Equal("v1.21.0", (await FindAsync())!.Spec.Version);
    }

    /// <summary>The node sees the ControlPlane and keeps a copy; then somebody deletes the object.</summary>
    private async Task CopyAndLoseAsync()
    {
        Put("v1.20.2");
        await EnsureAsync();
        await DeleteAsync();
    }

    private void PutStatusCopy(string format, string key, string value) =>
        _api.Put(
            "configmaps",
            ObjectManifestBuilder.OfConfigMap("status-copy", "cpctl-system", new() { ["formatVersion"] = format, [key] = value })
        );

    private void Put(string version) =>
        _api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new ObjectMeta
                {
                    Name = ControlPlane.OnlyName,
                    Uid = "u1",
                    Generation = 3,
                    CreationTimestamp = Made,
                    Annotations = new Dictionary<string, string> { ["team"] = "a", ["cpctl.dev/rotate"] = "cluster" },
                },
                Spec = new ControlPlaneSpec { Version = version },
            }
        );

    private void Define(DateTimeOffset at, bool isDeleted = false)
    {
        var definition = CrdCatalog.All.Single(one => (string?)one["spec"]!["names"]!["kind"] == "ControlPlane").DeepClone().AsObject();
        definition["metadata"]!["creationTimestamp"] = at.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
        if (isDeleted)
            definition["metadata"]!["deletionTimestamp"] = "2026-02-01T00:00:00Z";
        _api.Put(ResourceTypes.Definitions.Plural, definition);
    }

    private Task<bool> DeleteAsync() =>
        _api.DeleteAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, TestContext.Current.CancellationToken);

    private Task<ControlPlane?> FindAsync() =>
        _api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, TestContext.Current.CancellationToken);

    private Task EnsureAsync() => _sut.EnsureAsync(TestContext.Current.CancellationToken);
}
