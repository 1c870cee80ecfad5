using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Manifests;

/// <summary>Tests applying sets of manifests repeatedly to one API server.</summary>
[Trait("Category", "Unit")]
public class ManifestSetApplierTests
{
    private const string Definition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.example.org}
        spec:
          group: example.org
          scope: Namespaced
          names: {kind: Widget, plural: widgets}
          versions: [{name: v1, served: true, storage: true}]
        """;

    private const string Widget = "{apiVersion: example.org/v1, kind: Widget, metadata: {name: w}}";
    private const string Deployment = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: d}}";
    private const string Sources = "/api/v1/namespaces/cpctl-system/configmaps/";
    private const string One = "/api/v1/namespaces/default/configmaps/one";
    private const string Two = "/api/v1/namespaces/default/configmaps/two";
    private readonly FakeKubernetes _kubernetes = new();
    private readonly FakeObjects _objects = new();
    private ControlPlane _cluster = Waves.Cluster();

    [Fact]
    public async Task Run_DefinitionAndNamespaceInLaterFiles_ComeFirst()
    {
        var report = await RunAsync(
            Set("a", Widget, Map("one", "later")),
            Set("b", "{apiVersion: v1, kind: Namespace, metadata: {name: later}}", Definition)
        );

        Assert.Equal(
            [
                "apply /api/v1/namespaces/later",
                "apply /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.org",
                "apply /apis/example.org/v1/namespaces/default/widgets/w",
                "apply /api/v1/namespaces/later/configmaps/one",
            ],
            _objects.Writes
        );
        Assert.Equal(4, report.Applied);
        Assert.Empty(report.Problems);
    }

    [Fact]
    public async Task Run_UnknownKind_IsAppliedOnceItIsKnown()
    {
        var before = await RunAsync(Set("a", Widget, Map("one")));
        _objects.Put(ResourceTypes.Definitions.Plural, Yaml.Read(Definition)!.AsObject());
        var after = await RunAsync(Set("a", Widget, Map("one")));

        Assert.Equal(1, before.Applied);
        Assert.Contains(
            "Widget w of set a: the API server does not know kind Widget in example.org/v1",
            Assert.Single(before.Problems),
            StringComparison.Ordinal
        );
        Assert.Equal(2, after.Applied);
        Assert.Empty(after.Problems);
    }

    [Fact]
    public async Task Run_ObjectThatLeftItsSet_IsDeletedAndForgotten()
    {
        await RunAsync(Set("a", Map("one"), Map("two")));
        Assert.Equal("a v1 ConfigMap /one\na v1 ConfigMap /two", Inventory.ToString());

        await RunAsync(Set("a", Map("two")));

        Assert.Equal([Two], _objects.Paths);
        Assert.Equal("a v1 ConfigMap /two", Inventory.ToString());
    }

    [Fact]
    public async Task Run_ObjectThatMovedToAnotherSet_Stays()
    {
        await RunAsync(Set("a", Map("one")), Set("b", Map("two")));
        await RunAsync(Set("b", Map("two"), Map("one", "default")));

        Assert.Equal([One, Two], _objects.Paths);
        Assert.DoesNotContain(_objects.Writes, write => write.StartsWith("delete", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_SetThatCannotBeRead_DeletesNothingOfAnySet()
    {
        await RunAsync(Set("a", Map("one")), Set("b", Map("two"), Map("three")));
        var report = await RunAsync(new LoadedManifestSet("a", null, "set a can't be read"), Set("b", Map("three")));

        Assert.Equal(3, _objects.Paths.Count());
        Assert.Equal(["set a can't be read"], report.Problems);
        Assert.Equal(3, Inventory.Objects.Count);
    }

    [Fact]
    public async Task Run_SetLeavesTheSpec_IsKeptUntilItsConfigMapIsDeleted()
    {
        await CreateConfigMapAsync("of-a");
        await RunAsync(Set("a", Map("one")));
        await RunAsync();

        Assert.Equal([new RetainedManifestSet("a", "kubectl -n cpctl-system delete configmap of-a")], (await RunAsync()).KeptSets);
        Assert.Contains(One, _objects.Paths);

        await DeleteAsync(Sources + "of-a");

        Assert.Empty((await RunAsync()).KeptSets);
        Assert.Empty(_objects.Paths);
    }

    [Fact]
    public async Task Run_SetIsRenamed_PrunesWhatItsConfigMapLacks()
    {
        await CreateConfigMapAsync("of-a");
        await RunAsync(Set("a", Map("one"), Map("two")));

        Assert.Empty((await RunAsync(Set("b", Map("two")) with { ConfigMap = "of-a" })).KeptSets);
        Assert.DoesNotContain(One, _objects.Paths);
    }

    [Fact]
    public async Task Run_RemovedSetInTheInventoryOfAnEarlierRelease_IsLeftToAPerson()
    {
        await RunAsync(Set("a", Map("one")) with { ConfigMap = null });

        Assert.Equal(["ConfigMap one"], (await RunAsync()).Kept);
        Assert.Equal([One], _objects.Paths);
    }

    [Fact]
    public async Task Run_DnsLeavesTheSpec_IsKeptUntilItsCorefileIsDeleted()
    {
        await RunAsync(Set(ManifestsReference.Dns, Map("corefile", "kube-system"), Deployment) with { ConfigMap = null });

        Assert.Equal("kubectl -n kube-system delete configmap corefile", Assert.Single((await RunAsync()).KeptSets).Command);

        await DeleteAsync("/api/v1/namespaces/kube-system/configmaps/corefile");
        await RunAsync();

        Assert.Empty(_objects.Paths);
    }

    [Theory]
    [InlineData("the replacement is refused")]
    [InlineData("another kind is refused")]
    [InlineData("a kind is not served")]
    [InlineData("an object is given twice")]
    [InlineData("a key is empty")]
    [InlineData("the replacement in another set is refused")]
    [InlineData("the successor of the set has a problem")]
    public async Task Run_ProblemThatMayExplainAnAbsence_DeletesNothingUntilItIsSolved(string problem)
    {
        await RunAsync(Set("a", Map("one"), Map("two")));
        Refuse(problem == "another kind is refused" ? "d" : "new");

        var report = await RunAsync(
            problem switch
            {
                "the replacement is refused" => [Set("a", Map("new"), Map("two"))],
                "another kind is refused" => [Set("a", Deployment, Map("two"))],
                "a kind is not served" => [Set("a", Widget, Map("two"))],
                "an object is given twice" => [Set("a", Map("two"), Map("two"))],
                "a key is empty" => [Set("a", Map("two")) with { Problem = "no manifest in key one.yaml" }],
                "the replacement in another set is refused" => [Set("a", Map("two")), Set("b", Map("new"))],
                _ => [Set("b", Widget, Map("two"))],
            }
        );

        Assert.Contains(One, _objects.Paths);
        Assert.Equal(["ConfigMap one"], report.Waiting);

        await RunAsync(Set("a", Map("two")));

        Assert.DoesNotContain(One, _objects.Paths);
    }

    [Fact]
    public async Task Run_UnrelatedProblemOfAnotherSet_DoesNotStopPruning()
    {
        await RunAsync(Set("a", Map("one"), Map("two")));
        await RunAsync(Set("a", Map("two")), Set("b", Widget));

        Assert.DoesNotContain(One, _objects.Paths);
    }

    [Fact]
    public async Task Run_ClaimAndNamespaceThatLeft_AreKeptAndTold()
    {
        const string Claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: ns}}";
        await RunAsync(Set("a", "{apiVersion: v1, kind: Namespace, metadata: {name: ns}}", Claim, Map("one", "ns")));
        var report = await RunAsync();

        Assert.Equal(["/api/v1/namespaces/ns", "/api/v1/namespaces/ns/persistentvolumeclaims/data"], _objects.Paths);
        Assert.Equal(["PersistentVolumeClaim ns/data", "Namespace ns"], report.Kept);

        // A person decided.
        foreach (var path in _objects.Paths)
            _objects.Label(path, ManifestApplyPreparer.Label, null);
        Assert.Empty((await RunAsync()).Kept);
        Assert.Empty(Inventory.Objects);
    }

    [Fact]
    public async Task Run_ObjectThatARecoveryHasRelaxed_IsLeftAloneWithoutAProblem()
    {
        await RunAsync(Set("a", Map("one")));
        _objects.Label(One, "cpctl.dev/relaxed", "1");
        _objects.Refuse = _ => new KubernetesApiException(HttpStatusCode.Conflict, "Conflict", "Apply failed with 1 conflict");

        Assert.Empty((await RunAsync(Set("a", Map("one")))).Problems);
        Assert.DoesNotContain($"apply! {One}", _objects.Writes);
    }

    [Fact]
    public async Task Run_FieldsThatOthersChanged_AreTakenOverOnlyWhenTheManifestChanges()
    {
        await RunAsync(Set("a", Map("one", value: "1")));
        _objects.Refuse = write =>
            write.StartsWith("apply ", StringComparison.Ordinal)
                ? new KubernetesApiException(
                    HttpStatusCode.Conflict,
                    "Conflict",
                    "Apply failed with 1 conflict: conflict with \"kubectl-edit\" using v1: .data.x"
                )
                : null;

        var same = await RunAsync(Set("a", Map("one", value: "1")));
        var changed = await RunAsync(Set("a", Map("one", value: "2")));

        Assert.Contains(
            "conflict with \"kubectl-edit\" using v1: .data.x; remove these fields from the manifest",
            Assert.Single(same.Problems),
            StringComparison.Ordinal
        );
        Assert.Empty(changed.Problems);
        Assert.Equal("apply! /api/v1/namespaces/default/configmaps/one", _objects.Writes[^1]);
    }

    [Fact]
    public async Task Run_ObjectInTwoSets_IsAppliedFromTheFirst()
    {
        var report = await RunAsync(Set("a", Map("one", value: "1")), Set("b", Map("one", value: "2")));

        Assert.Equal("1", (string?)_objects[One]["data"]!["x"]);
        Assert.Contains("is in set a and again in set b", Assert.Single(report.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_KilledWhileItApplied_KnowsWhatItMayHaveApplied()
    {
        _objects.Refuse = _ => new KubernetesTransportException("killed", null);
        await Assert.ThrowsAsync<KubernetesTransportException>(() => RunAsync(Set("a", Map("one"), Map("two"))));

        Assert.Equal("a v1 ConfigMap /one\na v1 ConfigMap /two", Inventory.ToString());
    }

    /// <summary>Its webhook may need what comes after it.</summary>
    [Fact]
    public async Task Run_OneObjectGetsNoAnswer_IsToldAndThoseAfterItAreApplied()
    {
        _objects.Refuse = write =>
            write.EndsWith("/one", StringComparison.Ordinal) ? new KubernetesTransportException("no answer within 30 s", null) : null;

        var report = await RunAsync(Set("a", Map("one"), Map("two")));

        Assert.Contains("no answer within 30 s", Assert.Single(report.Problems), StringComparison.Ordinal);
        Assert.Equal(1, report.Applied);
    }

    [Theory]
    [InlineData("paused", BatchRolloutSummary.Paused)]
    [InlineData("refused", BatchRolloutSummary.RollingOut)]
    [InlineData("unchecked", BatchRolloutSummary.RollingOut)]
    public async Task Run_RolloutIsHeld_OnlyRestoresWhatIsLost(string state, string phase)
    {
        await RunAsync(Set("a", Map("one"), Map("changed"), Map("removed")));
        await DeleteAsync(One);
        _objects.Writes.Clear();
        var next = Set("a", Map("one"), Map("changed", value: "2"), Map("added"));

        _cluster = Waves.Cluster(state);
        await RunAsync(next);
        Assert.Equal((phase, 1, 4), Progress(await RunAsync(next)));
        Assert.Equal([$"apply {One}", $"apply {One}"], _objects.Writes);

        _cluster = Waves.Cluster();
        Assert.Equal((BatchRolloutSummary.Complete, 3, 3), Progress(await RunAsync(next)));
        Assert.Contains("delete /api/v1/namespaces/default/configmaps/removed", _objects.Writes);
    }

    [Fact]
    public async Task Run_NewClusterIsPaused_GetsItsFirstManifestsOnly()
    {
        _cluster = Waves.Cluster("paused");
        _cluster.Metadata.Generation = 1;

        Assert.Equal(1, (await RunAsync(Set("a", Map("one")))).Applied);
        Assert.Single((await RunAsync(Set("a", Map("one", value: "2")))).Held);
    }

    [Fact]
    public async Task Run_RefusedObject_FailsItsOwnLineAndStandsInNobodysWay()
    {
        Refuse("one", "data: Invalid value");

        var report = await RunAsync(Set(ManifestsReference.Dns, Map("own")), Set("a", Map("one"), Map("two")));

        Assert.Equal(["/api/v1/namespaces/default/configmaps/own", Two], _objects.Paths);
        Assert.Equal("ConfigMap one of set a: data: Invalid value; correct the manifest", Assert.Single(report.Problems));
        Assert.Equal((BatchRolloutSummary.Failed, 1, 2), Progress(report));
        Assert.True(RolloutsCompleteRule.Decide(ManifestsRollout.Lines(_cluster, report), _cluster.Metadata.Generation).IsTrue);
    }

    [Fact]
    public async Task Run_RefusedDeletion_FailsTheLine()
    {
        await RunAsync(Set("a", Map("one"), Map("two")));
        Refuse("one");

        Assert.Equal((BatchRolloutSummary.Failed, 1, 2), Progress(await RunAsync(Set("a", Map("two")))));
    }

    private (string Phase, int Updated, int Total) Progress(ManifestReconcileResult report)
    {
        _cluster.Spec.Manifests = [new() { Name = "a", ConfigMap = "of-a" }];
        var line = Assert.Single(ManifestsRollout.Lines(_cluster, report));
        return (line.Phase, line.Updated, line.Total);
    }

    private ManifestInventory Inventory =>
        ManifestInventory.Of(_kubernetes.Get(ResourceTypes.ConfigMaps, "cpctl-system", ManifestInventory.Name));

    private async Task<ManifestReconcileResult> RunAsync(params LoadedManifestSet[] sets)
    {
        var inventory = ManifestInventory.Of(
            await _kubernetes.TryGetAsync(ResourceTypes.ConfigMaps, "cpctl-system", ManifestInventory.Name, Cancellation)
        );
        var isHeld = ManifestsRollout.Hold(_cluster, inventory) is not null;
        var applier = new ManifestSetApplier(_kubernetes.For(ManifestsController.Declaration), _objects) { HoldsChanges = isHeld };
        return await applier.RunAsync(sets, inventory, Cancellation);
    }

    private static LoadedManifestSet Set(string name, params string[] manifests) =>
        new(name, new ManifestSet(name, [.. manifests.SelectMany(text => ManifestParser.Read("a.yaml", text))]), null)
        {
            ConfigMap = $"of-{name}",
        };

    private Task<JsonObject> CreateConfigMapAsync(string name) =>
        _objects.ApplyAsync(Sources + name, JsonNode.Parse(Map(name))!.AsObject(), "kubectl", force: false, Cancellation);

    private Task<bool> DeleteAsync(string path) => _objects.DeleteAsync(path, (string)_objects[path]["metadata"]!["uid"]!, Cancellation);

    private void Refuse(string name, string message = "metadata.name: Invalid value") =>
        _objects.Refuse = write =>
            write.EndsWith($"/{name}", StringComparison.Ordinal)
                ? new KubernetesApiException(HttpStatusCode.UnprocessableEntity, "Invalid", message)
                : null;

    private static string Map(string name, string? ns = null, string value = "") =>
        new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "ConfigMap",
            ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = ns },
            ["data"] = new JsonObject { ["x"] = value },
        }.ToJsonString();
}
