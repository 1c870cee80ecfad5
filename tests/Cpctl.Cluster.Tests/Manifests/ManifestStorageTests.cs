using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;

namespace Cpctl.Cluster.Tests.Manifests;

[Trait("Category", "Unit")]
public sealed class ManifestStorageTests
{
    private const string Own = WellKnownNames.SystemNamespace;
    private const string Plain = "{apiVersion: v1, kind: Namespace, metadata: {name: a}}";
    private const string Password = "{apiVersion: v1, kind: Secret, metadata: {name: b}, stringData: {password: hunter2}}";

    private readonly FakeKubernetes _api = new();

    public ManifestStorageTests() =>
        _api.Put(
            ResourceTypes.ConfigMaps,
            new()
            {
                Metadata =
                {
                    Name = "net",
                    Namespace = Own,
                    Uid = "u",
                },
            }
        );

    private ConfigMap Stored => _api.Get(ResourceTypes.ConfigMaps, Own, "net");

    [Theory]
    [InlineData(Password)]
    [InlineData($"{Plain}\n---\n{Password}")]
    [InlineData($"{{apiVersion: v1, kind: List, items: [{Password}]}}")]
    [InlineData($"{Password}\n---\nbroken: [")]
    public async Task WriteAsync_FileWithASecret_IsOnlyInASecretThatTheConfigMapOwns(string text)
    {
        await WriteAsync(text);

        Assert.Equal(ManifestStorage.Placeholder, Stored.Data!["b.yaml"]);
        Assert.Equal(Plain, Stored.Data["a.yaml"]);
        Assert.Equal("u", Assert.Single(_api.Get(ResourceTypes.Secrets, Own, "net.secrets").Metadata.OwnerReferences!).Uid);
        Assert.Equal(text, (await ManifestStorage.ReadAsync(_api, "net", Cancellation))!.Data!["b.yaml"]);
    }

    [Fact]
    public async Task WriteAsync_NoSecretAnyMore_DeletesTheSecret()
    {
        await WriteAsync(Password);

        await WriteAsync(Plain);

        Assert.Null(await _api.TryGetAsync(ResourceTypes.Secrets, Own, "net.secrets", Cancellation));
        Assert.Equal(Plain, Stored.Data!["b.yaml"]);
    }

    [Theory]
    [InlineData("1", "hunter2")]
    [InlineData("2", "other")]
    public async Task WriteAsync_ChartRenderedAgain_KeepsWhatItGeneratedUntilItChanges(string digest, string expected)
    {
        await WriteAsync($"{ManifestStorage.RenderedMark}1\n{Password}");

        await WriteAsync($"{ManifestStorage.RenderedMark}{digest}\n{Password.Replace("hunter2", "other", StringComparison.Ordinal)}");

        Assert.Equal(expected, (string?)(await LoadAsync()).Set!.Objects[1]["stringData"]!["password"]);
    }

    [Fact]
    public async Task Load_SecretIsGone_LeavesTheSetAsItIs()
    {
        await WriteAsync(Password);
        await _api.DeleteAsync(ResourceTypes.Secrets, Own, "net.secrets", Cancellation);

        var loaded = await LoadAsync();

        Assert.Null(loaded.Set);
        Assert.Contains("Secret net.secrets lacks a file", loaded.Problem, StringComparison.Ordinal);
    }

    /// <summary>Clusters have this text stored. Earlier operators must find no manifest in it, so that they delete nothing.</summary>
    [Fact]
    public void Placeholder_IsAsStored()
    {
        const string stored = "# cpctl/1: this file is in the Secret whose name is this ConfigMap's with .secrets appended.\n";
        var map = new ConfigMap { Data = new Dictionary<string, string>(StringComparer.Ordinal) { ["a.yaml"] = stored } };

        Assert.Empty(ManifestParser.Read("a.yaml", stored));
        Assert.Contains("lacks a file", UserManifestLoader.Read(new() { ConfigMap = "net" }, map).Problem, StringComparison.Ordinal);
    }

    private Task<JsonObject> WriteAsync(string second) =>
        ManifestStorage.WriteAsync(
            _api,
            ObjectManifestBuilder.OfConfigMap("net", Own, new() { ["a.yaml"] = Plain, ["b.yaml"] = second }),
            Cancellation
        );

    private async Task<LoadedManifestSet> LoadAsync() =>
        (await UserManifestLoader.ReadAsync(_api, new() { Manifests = [new() { Name = "net", ConfigMap = "net" }] }, Cancellation))[0];
}
