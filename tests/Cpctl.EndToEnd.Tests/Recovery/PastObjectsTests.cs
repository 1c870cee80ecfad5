using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>A deleted namespace comes back from a backup while the cluster runs, and the backup can be read and compared.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class PastObjectsTests(SharedCluster cluster)
{
    private const string Address = "kubectl -n shop get service web -o jsonpath='{.spec.clusterIP} {.spec.ports[0].nodePort}'";
    private const string Leftovers = "ls -d /var/lib/cpctl/drill* /etc/kubernetes/manifests/drill-* 2> /dev/null || true";

    private Node Node => cluster.Nodes[0];

    [Fact]
    public async Task RestoreObjects_NamespaceWasDeleted_ItWorksAgain()
    {
        await using var shop = new Shop(Node);
        await shop.InstallAsync();
        await shop.RunAsync($"cpctl backup create -r {await shop.CreateKeyAsync()} -o before.tar.age");
        var address = await shop.RunAsync(Address);
        await shop.RunAsync("kubectl delete namespace shop");

        var result = await shop.RunAsync($"cpctl restore objects before.tar.age -i {Shop.Key} -n shop --yes");

        Assert.Contains("bind       persistentvolumes shop-data", result, StringComparison.Ordinal);
        await WorksAgainAsync(shop, address);
    }

    [Fact]
    [Trait("Category", "Full")]
    public async Task ContinuousBackup_NamespaceWasDeleted_IsFoundReadAndRestoredAndNothingElseChanges()
    {
        await using var shop = new Shop(Node);
        await shop.BackUpContinuouslyAsync();
        await shop.InstallAsync();
        var address = await shop.RunAsync(Address);
        await shop.RunAsync("kubectl delete namespace shop");
        var (began, ended) = await DeletionAsync(shop);
        var source = $"{Shop.Backups} -i {Shop.Key} --at {began - 1}";
        var before = await ClusterObjects.ReadAsync(Node);

        await OpenAndCompareAsync(shop, source);
        var inside = await shop.RunAsync($"cpctl restore {Shop.Backups} -i {Shop.Key} --at {ended - 1} --in-place --dry-run 2>&1");
        await shop.RunAsync($"cpctl undelete namespace shop -i {Shop.Key} --yes");

        Assert.Matches($"namespace shop is being deleted at the restored moment.* use --at {began - 1}", inside);
        Assert.All(before.DifferencesTo(await ClusterObjects.ReadAsync(Node)), change =>
            Assert.Matches($"^([a-z]+ shop(/|:|-data:)|ipaddresses {address.Split(' ')[0]}:)", change)
        );
        await WorksAgainAsync(shop, address);
        var again = await shop.RunAsync($"cpctl restore objects {source} -n shop --overwrite --yes");
        Assert.Contains("-  colour: red\n+  colour: blue\n", again, StringComparison.Ordinal);
        Assert.DoesNotContain("  create ", again, StringComparison.Ordinal);
        Assert.Equal("blue", await shop.RunAsync("kubectl -n shop get configmap settings -o jsonpath='{.data.colour}'"));
        await shop.RunAsync($"cpctl restore objects {source} -n shop --into shop-copy --yes");
        Assert.NotEqual(address, await shop.RunAsync(Address.Replace("-n shop", "-n shop-copy", StringComparison.Ordinal)));
        await shop.IsWholeAsync();
    }

    [Fact]
    [Trait("Category", "Full")]
    public async Task Undelete_OnlyBundlesAndAMovedConversionWebhook_TakesTheNewestBundleThatHasTheObject()
    {
        var gateway = Node.Gateway();
        await using var former = new WebhookServer(gateway);
        await using var present = new WebhookServer(gateway);
        await using var shop = new Shop(Node);
        await Task.WhenAll(former.StartAsync(), present.StartAsync(), shop.ScheduleBackupsAsync());
        await DefineTillsAsync(former, stored: "v1");
        await shop.RunAsync("kubectl wait --for condition=Established crd/tills.shop.example.com");
        await Node.ApplyAsync("apiVersion: shop.example.com/v1\nkind: Till\nmetadata: {name: front}\ncash: 7");

        // The Till stays stored as v1, so the backup's API server needs the webhook to read it.
        await DefineTillsAsync(former, stored: "v2");
        await Node.BackUpNowAsync("with-till");
        await shop.RunAsync("kubectl delete till front");
        await DefineTillsAsync(present, stored: "v2");
        former.IsLost = true;
        await Node.BackUpNowAsync("without-till");

        var result = await shop.RunAsync($"cpctl undelete till front -i {Shop.Key} --yes");

        Assert.Contains("The newest backup that has it is of", result, StringComparison.Ordinal);
        Assert.Equal("7", await shop.RunAsync("kubectl get till front -o jsonpath='{.cash}'"));

        // Delete the definition while its webhook answers, or the deletion never ends.
        await shop.RunAsync("kubectl delete crd tills.shop.example.com");
    }

    private Task DefineTillsAsync(WebhookServer webhook, string stored) =>
        Node.ApplyAsync(
            $$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: tills.shop.example.com}
            spec:
              group: shop.example.com
              scope: Namespaced
              names: {kind: Till, plural: tills}
              conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {{webhook.ClientConfig}} } }
              versions:
              - name: v1
                served: true
                storage: {{(stored == "v1" ? "true" : "false")}}
                schema: &any {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} }
              - {name: v2, served: true, storage: {{(stored == "v2" ? "true" : "false")}}, schema: *any}
            """
        );

    /// <returns>The revisions at which the namespace was marked for deletion, and removed.</returns>
    private static async Task<(long Began, long Ended)> DeletionAsync(Shop shop)
    {
        var (command, log) = ($"cpctl backup log {Shop.Backups} -i {Shop.Key} --kind namespaces --name shop -o json", new JsonArray());
        await Eventually.HoldsAsync("the deletion is stored", TimeSpan.FromMinutes(2), async () =>
        {
            log = JsonNode.Parse(await shop.RunAsync(command))!["items"]!.AsArray();
            return log is [.., { } last] && (string?)last["change"] == "deleted" ? null : log.ToJsonString();
        });
        return ((long)log.Last(change => (bool?)change!["beginsDeletion"] == true)!["revision"]!, (long)log[^1]!["revision"]!);
    }

    /// <summary>Reads the backup with kubectl and helm, compares it with the cluster meanwhile, and then hangs up.</summary>
    private static async Task OpenAndCompareAsync(Shop shop, string source)
    {
        var process = await shop.RunAsync($"cpctl backup open {source} > open.env 2> open.log & echo $!");
        try
        {
            await Eventually.IsEmptyAsync("the backup is open", TimeSpan.FromMinutes(5), () =>
                shop.RunAsync("test -s open.env || cat open.log - <<< waiting")
            );
            var past = await shop.RunAsync(
                """
                . ./open.env
                helm -n shop list -q
                kubectl -n shop get tills -o name
                kubectl auth can-i list secrets
                kubectl -n shop delete configmap settings 2>&1 | grep -o Forbidden
                """
            );
            Assert.Equal("web\ntill.shop.example.com/front\nyes\nForbidden", past);
            var diff = await shop.RunAsync($". ./open.env; cpctl backup diff {source} -n shop");
            Assert.Contains("--- secrets shop/till\n+++ /dev/null\n", diff, StringComparison.Ordinal);
            Assert.DoesNotMatch("hunter2|aHVudGVyMg", diff);
        }
        finally
        {
            await shop.RunAsync($"kill -HUP {process} || true");
        }

        await Eventually.IsEmptyAsync("nothing is left", TimeSpan.FromMinutes(2), () => shop.RunAsync(Leftovers));
    }

    private static async Task WorksAgainAsync(Shop shop, string address)
    {
        await shop.IsWholeAsync();
        Assert.Equal(address, await shop.RunAsync(Address));
        Assert.Equal(
            await shop.RunAsync("kubectl -n shop get till front -o jsonpath='{.metadata.uid} aHVudGVyMg=='"),
            await shop.RunAsync("kubectl -n shop get secret till -o jsonpath='{.metadata.ownerReferences[0].uid} {.data.password}'")
        );

        // Helm applies on the server, which reports a conflict if the restore owns the field.
        Assert.Contains("REVISION: 2", await shop.RunAsync("helm upgrade web ./chart -n shop --set colour=red"), StringComparison.Ordinal);
        Assert.Equal("", await shop.RunAsync(Leftovers));
    }
}
