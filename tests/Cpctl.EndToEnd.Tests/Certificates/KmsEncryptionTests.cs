using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Certificates.RotationSteps;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>
/// Secrets are encrypted by a KMS while the spec names one, and by a local key afterwards. The status reports an unresponsive KMS plugin,
/// and no API server is lost to it.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class KmsEncryptionTests(SharedCluster cluster)
{
    private const int FirstMinor = 29;

    private const string Name = "kept-by-a-kms";
    private const string Content = "plain-content-of-a-secret";

    [Fact]
    public async Task Kms_NamedAndRemoved_EncryptsSecretsMeanwhile()
    {
        var first = cluster.Nodes[0];
        await cluster.Edit().SettledAsync();
        if (
            int.Parse(((string)(await first.ControlPlaneAsync())["spec"]!["version"]!).Split('.')[1], CultureInfo.InvariantCulture)
            < FirstMinor
        )
        {
            await IsRefusedAsync();
            return;
        }

        var plugins = new KmsPluginOnNodes(cluster.Nodes);
        await plugins.StartAsync();
        await first.KubectlAsync($"create secret generic {Name} --from-literal=value={Content}");
        try
        {
            // While one plugin is down, the rotation must not begin.
            var silent = cluster.Nodes[1];
            await KmsPluginOnNodes.StopAsync(silent);
            await SetAsync(Kms());
            await IsNamedAsync(silent.Name);
            Assert.StartsWith("k8s:enc:secretbox:", await StoredAsync(), StringComparison.Ordinal);

            await KmsPluginOnNodes.StartAsync(silent, "key-1");
            await IsRotatedAsync("k8s:enc:kms:v2:vault-");

            // A plugin that stops while in use is reported, and the other API servers keep serving.
            await KmsPluginOnNodes.StopAsync(silent);
            await IsNamedAsync(silent.Name);
            Assert.Contains("value:", await first.KubectlAsync($"describe secret {Name}"), StringComparison.Ordinal);
            await KmsPluginOnNodes.StartAsync(silent, "key-1");

            await SetAsync(null);
            await IsRotatedAsync("k8s:enc:secretbox:");
            await cluster.Edit().SettledAsync();
            Assert.DoesNotContain("/run/kms", await first.ApiServerManifestsAsync(), StringComparison.Ordinal);
            await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);

            // After a failure the plugins stay, because API servers may still need them.
            await plugins.RemoveAsync();
        }
        finally
        {
            await first.KubectlAsync($"delete secret {Name} --ignore-not-found");
            await SetAsync(null);
        }
    }

    private async Task IsRefusedAsync()
    {
        await SetAsync(Kms());
        try
        {
            await cluster.Edit().MentionsAsync("SpecValid", "kube-apiserver supports KMS v2 from v1.29 on");
        }
        finally
        {
            await SetAsync(null);
        }
    }

    private Task SetAsync(JsonNode? kms) => cluster.Edit().SetAsync("encryption", "kms", kms, Cancellation);

    private static JsonObject Kms() => new() { ["name"] = "vault", ["endpoint"] = KmsPluginOnNodes.Endpoint };

    private Task<string> StoredAsync() =>
        cluster.Nodes[0].EtcdctlAsync($"get /registry/secrets/default/{Name} --print-value-only | tr -d '\\000'");

    /// <summary>Waits until the condition Degraded reports that the KMS plugin on the node does not answer.</summary>
    private Task IsNamedAsync(string node) =>
        cluster
            .Edit()
            .MentionsAsync("Degraded", $"the KMS plugin at {KmsPluginOnNodes.Endpoint} on {node} can't be used: it does not answer");

    /// <summary>
    /// Waits until the key rotation has ended and the Secret in etcd has the prefix, and asserts that every API server returns the Secret.
    /// </summary>
    private async Task IsRotatedAsync(string prefix)
    {
        await Eventually.HoldsAsync($"the rotation to {prefix}", RotationLimit, async () =>
        {
            var rotation = (await cluster.Nodes[0].ControlPlaneAsync())["status"]?["rotation"];
            return (await StoredAsync()).StartsWith(prefix, StringComparison.Ordinal) && rotation?["completedAt"] is not null
                ? null
                : $"{rotation?["step"]}: {rotation?["waiting"]}";
        });
        foreach (var node in cluster.Nodes)
        {
            Assert.Equal(
                Content,
                await node.KubectlAsync($"get secret {Name} --server https://127.0.0.1:6443 -o jsonpath='{{.data.value}}' | base64 -d")
            );
        }
    }
}
