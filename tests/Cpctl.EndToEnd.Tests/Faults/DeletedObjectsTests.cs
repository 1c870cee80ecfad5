using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>The operator restores deleted objects that the cluster needs, without help.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class DeletedObjectsTests(FreshNodes nodes)
{
    private const string DeadApi = """
        apiVersion: apiregistration.k8s.io/v1
        kind: APIService
        metadata: {name: v1.dead.example.com}
        spec: {group: dead.example.com, version: v1, groupPriorityMinimum: 1, versionPriority: 1, service: {namespace: default, name: none}}
        """;

    /// <summary>Less than the interval at which all manifests are applied anyway.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    [Fact]
    public Task Objects_OfAddOnsAndCpctlsNamespace_ComeBackWhileAnAggregatedApiIsDown() => nodes.WithNodeAsync("deleted1", async node =>
        {
            await nodes.Installer.BootstrapAsync(node, cancellationToken: TestContext.Current.CancellationToken);
            await IsHealthyAsync(node);
            await node.ApplyAsync(DeadApi);

            await ComesBackAsync(node, "clusterrolebinding cpctl:kube-proxy");
            await ComesBackAsync(node, "clusterrole cpctl:coredns");
            await ComesBackAsync(node, "-n kube-system service kube-dns");
            await ComesBackAsync(node, "namespace cpctl-system");

            await UidAsync(node, "-n cpctl-system lease operator");
            await IsHealthyAsync(node);
        });

    private static async Task ComesBackAsync(Node node, string name)
    {
        var before = await UidAsync(node, name);
        await node.KubectlAsync($"delete {name} --wait=false");
        await UidAsync(node, name, except: before);
        Log.Progress.Say($"{name} is back");
    }

    /// <summary>Waits until the object exists, and returns its UID.</summary>
    private static async Task<string> UidAsync(Node node, string name, string? except = null)
    {
        var uid = "";
        await Eventually.HoldsAsync($"{name} is created", Limit, async () =>
        {
            uid = await node.KubectlAsync($"get {name} --ignore-not-found -o jsonpath='{{.metadata.uid}}'");
            return uid.Length > 0 && uid != except ? null : $"its UID is '{uid}'";
        });
        return uid;
    }

    private static Task IsHealthyAsync(Node node) =>
        Eventually.HoldsAsync("the status is healthy", Limit, async () =>
            await StatusClaim.OfAsync(node) is { IsHealthy: false } claim ? string.Join("; ", claim.Lines) : null
        );
}
