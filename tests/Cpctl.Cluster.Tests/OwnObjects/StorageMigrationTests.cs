using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.OwnObjects;

[Trait("Category", "Unit")]
public sealed class StorageMigrationTests
{
    private const string Pools = "nodepools.cpctl.dev";

    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new();
    private readonly StorageMigrationController _sut;

    public StorageMigrationTests() =>
        _sut = new StorageMigrationController(
            _api.For(StorageMigrationController.Declaration),
            work => work(_api.For(StorageMigrationController.Declaration)),
            _time,
            NullLogger.Instance
        );

    [Theory]
    [InlineData("v1alpha1", "v1alpha1", null)]
    [InlineData("v1beta1", "v1alpha1 v1beta1", "v1alpha1")]
    [InlineData("v1alpha1", "v1alpha1 v1beta1", "v1beta1")]
    [InlineData("v1beta1", "v1alpha1 v1alpha2 v1beta1", "v1alpha1, v1alpha2")]
    [InlineData("v1beta1", "", null)]
    public void Of_Definition_IsWhatIsNotStoredInItsVersion(string storage, string stored, string? earlier)
    {
        var definition = Definition(storage, stored);
        definition["metadata"]!["resourceVersion"] = "7";

        var migration = StorageMigration.Of(definition);

        Assert.Equal(earlier is null ? null : new StorageMigration(Pools, "nodepools", "7", storage, earlier), migration);
    }

    [Fact]
    public void Of_DefinitionThatIsDeletedOrGone_IsNothing()
    {
        var definition = Definition("v1beta1", "v1alpha1 v1beta1");
        definition["metadata"]!["deletionTimestamp"] = "2026-01-01T00:00:00Z";

        Assert.Null(StorageMigration.Of(definition));
        Assert.Null(StorageMigration.Of(null));
    }

    [Fact]
    public async Task Ensure_OtherStorageVersion_EveryObjectIsStoredAgainAndThenTheListIsRight()
    {
        Define("v1beta1", "v1alpha1 v1beta1");
        Put("a");
        Put("b");

        await EnsureAsync();

        Assert.Equal(
            [
                "patch /apis/cpctl.dev/v1beta1/nodepools/a",
                "patch /apis/cpctl.dev/v1beta1/nodepools/b",
                $"patch {ResourceTypes.Definitions.Path(null, Pools)}",
            ],
            _api.Writes.Where(write => write.StartsWith("patch", StringComparison.Ordinal))
        );
        Assert.Equal("v1beta1", await StoredAsync());
        await EnsureAsync();
        Assert.Equal(3, _api.Writes.Count(write => write.StartsWith("patch", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Ensure_DefinitionChangesMeanwhile_WaitsForTheNextLook()
    {
        Define("v1beta1", "v1alpha1 v1beta1");
        Put("a");

        await EnsureAsync(() => Define("v1alpha1", "v1alpha1 v1beta1"));
        Assert.Equal("v1alpha1 v1beta1", await StoredAsync());

        await EnsureAsync();
        Assert.Equal("v1alpha1", await StoredAsync());
    }

    /// <summary>One read of a definition's metadata tells that it is as it was.</summary>
    [Fact]
    public async Task Ensure_NothingHasChanged_ReadsNoDefinitionAgain()
    {
        var reads = 0;
        _api.Refuse = (verb, path) =>
        {
            reads += verb == "get" && path == ResourceTypes.Definitions.Path(null, Pools) ? 1 : 0;
            return null;
        };
        Define("v1beta1", "v1beta1");
        await EnsureAsync();
        Assert.Equal(2, reads);

        await EnsureAsync();
        Assert.Equal(3, reads);

        Define("v1beta1", "v1beta1");
        await EnsureAsync();
        Assert.Equal(5, reads);
    }

    [Theory]
    [InlineData(HttpStatusCode.NotFound, "NotFound", "a not found", "v1beta1")]
    [InlineData(HttpStatusCode.UnprocessableEntity, "Invalid", "a is invalid", "v1alpha1 v1beta1")]
    public async Task Ensure_OnePatchFails_IsDoneOnlyIfTheObjectIsGone(HttpStatusCode status, string reason, string message, string stored)
    {
        Define("v1beta1", "v1alpha1 v1beta1");
        Put("a");
        _api.Refuse = (verb, path) =>
            verb == "patch" && path.EndsWith("/a", StringComparison.Ordinal) ? new KubernetesApiException(status, reason, message) : null;

        await EnsureAsync();

        Assert.Equal(stored, await StoredAsync());
    }

    /// <param name="meanwhile">Happens while API servers learn of the definition.</param>
    private async Task EnsureAsync(Action? meanwhile = null)
    {
        var running = _sut.EnsureAsync(TestContext.Current.CancellationToken);
        meanwhile?.Invoke();
        _time.Advance(TimeSpan.FromSeconds(10));
        await running;
    }

    private void Put(string pool) => _api.Put(ResourceTypes.NodePools, new NodePool { Metadata = { Name = pool } });

    private void Define(string storage, string stored) => _api.Put(ResourceTypes.Definitions.Plural, Definition(storage, stored));

    private async Task<string> StoredAsync()
    {
        var definition = await _api.TryGetAsync(Definition("v1beta1", ""), TestContext.Current.CancellationToken);
        return string.Join(' ', definition!["status"]!["storedVersions"]!.AsArray());
    }

    private static JsonObject Definition(string storage, string stored)
    {
        var definition = CrdCatalog.All.Single(one => (string?)one["metadata"]!["name"] == Pools);
        foreach (var version in definition["spec"]!["versions"]!.AsArray())
            version!["storage"] = (string?)version["name"] == storage;
        definition["status"] = new JsonObject
        {
            ["storedVersions"] = new JsonArray([
                .. stored.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(version => (JsonNode)version),
            ]),
        };
        return definition;
    }
}
