using System.Text.Json.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Certificates.RotationSteps;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>
/// ConfigMaps are encrypted in etcd when the spec says so, and are plain again when it no longer does; every API server reads them all the
/// time.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class EncryptedResourcesTests(SharedCluster cluster)
{
    private const string Name = "encrypted-resources";

    /// <summary>The error text of an API server for a stored value that none of its keys decrypts.</summary>
    private const string Unreadable = "Internal error occurred";

    private const string Content = "plain-content-of-a-config-map";

    [Fact]
    public async Task Resources_AddedAndRemoved_AreEncryptedAndDecryptedInEtcd()
    {
        var first = cluster.Nodes[0];
        await cluster.Edit().SettledAsync();
        await first.KubectlAsync($"create configmap {Name} --from-literal=value={Content}");
        try
        {
            Assert.Contains(Content, await StoredAsync(), StringComparison.Ordinal);

            await ChangeAsync("configmaps");

            var stored = await StoredAsync();
            Assert.StartsWith($"k8s:enc:secretbox:v1:{(await StoredSecrets.KeysOnDiskAsync(first))[0]}:", stored, StringComparison.Ordinal);
            Assert.DoesNotContain(Content, stored, StringComparison.Ordinal);
            Assert.Equal(
                "0",
                (
                    await first.EtcdctlAsync(
                        "get /registry/configmaps/ --prefix -w json | jq '[.kvs[] | select(.value[0:12] | @base64d | startswith(\"k8s:enc:\") | not)] | length'"
                    )
                ).Trim()
            );

            await ChangeAsync();

            Assert.Contains(Content, await StoredAsync(), StringComparison.Ordinal);
            await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        }
        finally
        {
            await first.KubectlAsync($"delete configmap {Name} --ignore-not-found");
            await cluster.Edit().SetAsync("encryption", "resources", null, CancellationToken.None);
        }

        Task<string> StoredAsync() => first.EtcdctlAsync($"get /registry/configmaps/default/{Name} --print-value-only | tr -d '\\000'");
    }

    /// <summary>
    /// Sets the encrypted resources in the spec and waits for the resulting key rotation, while reading the ConfigMap from every API
    /// server.
    /// </summary>
    private async Task ChangeAsync(params string[] resources)
    {
        var first = cluster.Nodes[0];
        var key = (await StoredSecrets.KeysOnDiskAsync(first))[0];
        await cluster
            .Edit()
            .SetAsync(
                "encryption",
                "resources",
                new JsonArray([.. resources.Select(resource => JsonValue.Create(resource))]),
                TestContext.Current.CancellationToken
            );
        await Eventually.HoldsAsync($"encryption of [{string.Join(", ", resources)}]", RolloutSteps.WaitLimit, async () =>
        {
            foreach (var node in cluster.Nodes)
                Assert.DoesNotContain(Unreadable, await node.KubectlAsync($"get configmap {Name} 2>&1 || true"), StringComparison.Ordinal);
            var rotation = (await first.ControlPlaneAsync())["status"]?["rotation"];
            return
                (string?)rotation?["name"] == "encryption"
                && rotation["completedAt"] is not null
                && !(await StoredSecrets.KeysOnDiskAsync(first)).Contains(key, StringComparer.Ordinal)
                ? null
                : $"{rotation?["step"]}: {rotation?["waiting"]}";
        });
    }
}
