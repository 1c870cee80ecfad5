using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>An object is the same in both versions of cpctl's API, and in etcd it follows the version that its definition stores.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class ApiVersionTests(SharedCluster cluster)
{
    private const string Definition = "crd nodepools.cpctl.dev";

    private const string Pool = """
        apiVersion: cpctl.dev/v1beta1
        kind: NodePool
        metadata: {name: versions}
        spec:
          labels: {example.com/size: small}
        """;

    private readonly Node _node = cluster.Nodes[0];

    [Fact]
    public async Task Object_WrittenInEitherVersion_IsTheSameAndMigratesWithItsDefinition()
    {
        try
        {
            await _node.ApplyAsync(Pool);
            Assert.Contains(
                "\"preferredVersion\":{\"groupVersion\":\"cpctl.dev/v1beta1\"",
                await _node.KubectlAsync("get --raw /apis/cpctl.dev"),
                StringComparison.Ordinal
            );
            await _node.KubectlAsync(
                """patch nodepools.v1alpha1.cpctl.dev versions --type=merge -p '{"spec":{"labels":{"example.com/size":"large"}}}'"""
            );
            var (beta, alpha) = (await ReadAsync("nodepools.v1beta1.cpctl.dev"), await ReadAsync("nodepools.v1alpha1.cpctl.dev"));
            Assert.EndsWith(" large", beta, StringComparison.Ordinal);
            Assert.Equal(beta.Replace("v1beta1", "v1alpha1", StringComparison.Ordinal), alpha);

            await StoreInAsync("v1beta1");
            await StoreInAsync("v1alpha1");

            Assert.Equal(beta, await ReadAsync("nodepools.v1beta1.cpctl.dev"));
        }
        finally
        {
            await _node.KubectlAsync("delete nodepool versions --ignore-not-found");
        }
    }

    /// <summary>
    /// Changes the CRD's storage version, as a later cpctl would, and waits until the operator has migrated the stored objects.
    /// </summary>
    private async Task StoreInAsync(string version)
    {
        var (beta, alpha) = version == "v1beta1" ? ("true", "false") : ("false", "true");
        await _node.KubectlAsync(
            $$"""patch {{Definition}} --type=json -p '[{"op":"replace","path":"/spec/versions/0/storage","value":{{beta}}},{"op":"replace","path":"/spec/versions/1/storage","value":{{alpha}}}]'"""
        );
        await Eventually.HoldsAsync($"everything is stored in {version}", TimeSpan.FromMinutes(2), async () =>
            await _node.KubectlAsync($"get {Definition} -o jsonpath='{{.status.storedVersions[*]}}'") is var stored
            && stored.Trim() == version
                ? null
                : stored
        );
        Assert.StartsWith(
            $"{{\"apiVersion\":\"cpctl.dev/{version}\"",
            await _node.EtcdctlAsync("get /registry/cpctl.dev/nodepools/versions --print-value-only"),
            StringComparison.Ordinal
        );
    }

    private async Task<string> ReadAsync(string kind) =>
        (
            await _node.KubectlAsync(
                $"get {kind} versions -o jsonpath='{{.apiVersion}} {{.metadata.uid}} {{.metadata.generation}} {{.spec.labels.example\\.com/size}}'"
            )
        ).Trim();
}
