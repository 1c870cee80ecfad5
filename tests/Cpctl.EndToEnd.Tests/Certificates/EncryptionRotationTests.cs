using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Certificates.RotationSteps;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>
/// ConfigMaps are encrypted in etcd when the spec says so, and are plain again when it no longer does. Each change replaces the encryption
/// key on three nodes: afterwards nothing in etcd needs the old one, and nothing was lost.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class EncryptionRotationTests(SharedCluster cluster) : IAsyncDisposable
{
    private const int Made = 600;
    private const string MapName = "encrypted-resources";
    private const string MapContent = "plain-content-of-a-config-map";

    /// <summary>The error text of an API server for a stored value that none of its keys decrypts.</summary>
    private const string Unreadable = "Internal error occurred";

    private const string CountPlainMaps =
        "get /registry/configmaps/ --prefix -w json "
        + "| jq '[.kvs[] | select(.value[0:12] | @base64d | startswith(\"k8s:enc:\") | not)] | length'";

    private Node First => cluster.Nodes[0];

    [Fact]
    public async Task Resources_AddedWithTheLeaderKilledAtEachStepAndRemovedUnderLoad_EverythingIsStoredAnew()
    {
        var (firstKey, content) = await BeginAsync();
        await First.KubectlAsync($"create configmap {MapName} --from-literal=value={MapContent}");
        Assert.Contains(MapContent, await StoredMapAsync(), StringComparison.Ordinal);

        await EncryptAsync("configmaps");
        var killing = KilledAtEachStepAsync(cluster.Nodes);
        await Task.WhenAll(killing, StaysReadableUntilDroppedAsync(firstKey));

        Log.Progress.Say($"encryption: killed {string.Join(", ", await killing)}");
        var secondKey = await IsReplacedAsync(firstKey, content);
        var stored = await StoredMapAsync();
        Assert.StartsWith($"k8s:enc:secretbox:v1:{secondKey}:", stored, StringComparison.Ordinal);
        Assert.DoesNotContain(MapContent, stored, StringComparison.Ordinal);
        Assert.Equal("0", (await First.EtcdctlAsync(CountPlainMaps)).Trim());

        await using var load = await cluster.LoadAsync();
        await EncryptAsync();
        await StaysReadableUntilDroppedAsync(secondKey);

        var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
        await IsReplacedAsync(secondKey, content);
        Assert.Contains(MapContent, await StoredMapAsync(), StringComparison.Ordinal);
        NobodyNoticed(report, cluster.Nodes.Count);
    }

    public async ValueTask DisposeAsync()
    {
        await First.KubectlAsync($"delete configmap {MapName} --ignore-not-found");
        await cluster.Edit().SetAsync("encryption", "resources", null, CancellationToken.None);
        await StoredSecrets.RemoveAsync(First);
    }

    private Task<string> StoredMapAsync() =>
        First.EtcdctlAsync($"get /registry/configmaps/default/{MapName} --print-value-only | tr -d '\\000'");

    /// <summary>Sets the resources that are encrypted besides Secrets, which starts a rotation of the key.</summary>
    private Task EncryptAsync(params string[] resources) =>
        cluster
            .Edit()
            .SetAsync("encryption", "resources", new JsonArray([.. resources.Select(name => JsonValue.Create(name))]), Cancellation);

    /// <summary>Waits for the end of the rotation that drops a key, while reading the ConfigMap from every API server.</summary>
    private Task StaysReadableUntilDroppedAsync(string key) => Eventually.HoldsAsync($"{key} is dropped", RotationLimit, async () =>
        {
            foreach (var node in cluster.Nodes)
            {
                var failure = await Eventually.AskAsync(async () =>
                {
                    await node.GetAsync("configmaps", MapName, "default");
                    return null;
                });
                Assert.DoesNotContain(Unreadable, failure ?? "", StringComparison.Ordinal);
            }

            var rotation = (await First.ControlPlaneAsync())["status"]?["rotation"];
            return
                (string?)rotation?["name"] == "encryption"
                && rotation["completedAt"] is not null
                && !(await StoredSecrets.KeysOnDiskAsync(First)).Contains(key, StringComparer.Ordinal)
                ? null
                : $"{rotation?["step"]}: {rotation?["waiting"]}";
        });

    private async Task<(string OldKey, IReadOnlyList<string> Content)> BeginAsync()
    {
        await cluster.Edit().SettledAsync();
        await StoredSecrets.MakeAsync(First, Made);
        var old = Assert.Single(await StoredSecrets.KeysOnDiskAsync(First));
        Assert.Equal([old], (await StoredSecrets.KeysInEtcdAsync(First)).Keys);
        return (old, await StoredSecrets.ContentAsync(First));
    }

    /// <returns>The name of the new key.</returns>
    private async Task<string> IsReplacedAsync(string old, IReadOnlyList<string> content)
    {
        var current = Assert.Single(await StoredSecrets.KeysOnDiskAsync(First));
        Assert.NotEqual(old, current);
        foreach (var node in cluster.Nodes)
            Assert.Equal([current], await StoredSecrets.KeysOnDiskAsync(node));
        var (key, count) = Assert.Single(await StoredSecrets.KeysInEtcdAsync(First));
        Assert.Equal(current, key);
        Log.Progress.Say($"encryption: {count} Secrets in etcd, all with {key}");
        Assert.Equal(Made, content.Count);
        Assert.Equal(content, await StoredSecrets.ContentAsync(First));
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        return current;
    }
}
