using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Manifests;

/// <summary>
/// The operator applies a user's manifests in any order, reports rejected objects, and deletes objects removed from them, without
/// disturbing the control plane.
/// </summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class ManifestsTests(SharedCluster cluster) : IAsyncLifetime
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private const string Definition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.manifests.example.org}
        spec:
          group: manifests.example.org
          scope: Namespaced
          names: {kind: Widget, plural: widgets}
          versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
        ---
        apiVersion: v1
        kind: Namespace
        metadata: {name: manifests-test}
        """;

    private Node Node => cluster.Nodes[0];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await PatchAsync("[]");
        await Node.KubectlAsync("delete --ignore-not-found namespace/manifests-test crd/widgets.manifests.example.org");
        await Node.KubectlAsync("-n cpctl-system delete --ignore-not-found configmap/manifests-test");
    }

    [Fact]
    public async Task Manifests_DefinitionAfterItsObjectAndARefusedOne_AreAppliedToldChangedAndPruned()
    {
        var revision = (string?)(await Node.ControlPlaneAsync())["status"]!["latestRevision"]?.ToString();
        await PutAsync(
            ("10-widget.yaml", Widget("small")),
            ("20-definition.yaml", Definition),
            ("30-map.yaml", Map),
            ("40-service.yaml", Service(port: 99999))
        );
        await PatchAsync("""[{"name":"manifests-test","configMap":"manifests-test"}]""");

        await HasConditionAsync("False ManifestsRefused", "Service manifests-test/answers of set manifests-test");
        await HasWidgetAsync("small");
        Assert.Equal("configmap/leaves", (await Node.KubectlAsync("-n manifests-test get configmaps leaves -o name")).Trim());

        var diff = await Node.BashAsync(
            "kubectl --kubeconfig /etc/kubernetes/admin.conf -n cpctl-system get configmap manifests-test -o yaml "
                + "| sed 's/leaves/stays/' | cpctl diff -f -"
        );
        Assert.Equal("  DELETES ConfigMap manifests-test/leaves of set manifests-test", diff.Split('\n')[1]);

        await PutAsync(("10-widget.yaml", Widget("large")), ("20-definition.yaml", Definition), ("40-service.yaml", Service(port: 80)));

        await HasConditionAsync("True AsExpected", " sets are applied");
        await HasWidgetAsync("large");
        Assert.Equal("", await Node.KubectlAsync("-n manifests-test get configmaps leaves -o name --ignore-not-found"));

        await PatchAsync("[]");

        await HasConditionAsync("True ObjectsKept", "kubectl -n cpctl-system delete configmap manifests-test");
        await HasWidgetAsync("large");

        await PatchAsync("""[{"name":"manifests-test","configMap":"manifests-test"}]""");
        await Node.KubectlAsync("-n cpctl-system delete configmap/manifests-test");

        await HasConditionAsync("False ManifestsRefused", "ConfigMap cpctl-system/manifests-test does not exist");
        Assert.Equal("service/answers", (await Node.KubectlAsync("-n manifests-test get services answers -o name")).Trim());

        await PatchAsync("[]");

        await HasConditionAsync("True ObjectsKept", "Namespace manifests-test");
        // Deletions wait until the operator has validated the edited spec, and the condition can come first.
        await Eventually.IsEmptyAsync("the objects are deleted", WaitLimit, () =>
            Node.KubectlAsync("-n manifests-test get widgets,services -o name")
        );
        Assert.Equal(revision, (await Node.ControlPlaneAsync())["status"]!["latestRevision"]?.ToString());
    }

    private Task HasWidgetAsync(string size) =>
        Eventually.EqualsAsync($"a {size} widget", WaitLimit, size, () =>
            Node.KubectlAsync("-n manifests-test get widgets first -o jsonpath='{.spec.size}'")
        );

    private Task HasConditionAsync(string state, string message) => Eventually.HoldsAsync($"{state}: {message}", WaitLimit, async () =>
        {
            var condition = (await Node.ControlPlaneAsync())["status"]!["conditions"]!
                .AsArray()
                .FirstOrDefault(one => (string?)one!["type"] == "ManifestsApplied");
            return
                $"{condition?["status"]} {condition?["reason"]}" == state
                && ((string?)condition!["message"])!.Contains(message, StringComparison.Ordinal)
                ? null
                : condition?.ToJsonString() ?? "no condition";
        });

    private Task<string> PatchAsync(string manifests) =>
        Node.KubectlAsync($$$"""patch controlplane cluster --type merge -p '{"spec":{"manifests":{{{manifests}}} }}'""");

    private Task PutAsync(params (string Key, string Text)[] files) =>
        Node.ApplyAsync(
            new JsonObject
            {
                ["apiVersion"] = "v1",
                ["kind"] = "ConfigMap",
                ["metadata"] = new JsonObject { ["name"] = "manifests-test", ["namespace"] = "cpctl-system" },
                ["data"] = new JsonObject(files.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)file.Text))),
            }.ToJsonString()
        );

    private static string Widget(string size) =>
        $"{{apiVersion: manifests.example.org/v1, kind: Widget, metadata: {{name: first, namespace: manifests-test}}, spec: {{size: {size}}}}}";

    private const string Map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: leaves, namespace: manifests-test}}";

    private static string Service(int port) =>
        $"{{apiVersion: v1, kind: Service, metadata: {{name: answers, namespace: manifests-test}}, spec: {{ports: [{{port: {port}, protocol: TCP}}]}}}}";
}
