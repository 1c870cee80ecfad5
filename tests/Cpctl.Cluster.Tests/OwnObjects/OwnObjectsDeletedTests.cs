using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.OwnObjects;

/// <summary>Somebody deletes what is cpctl's own; the mark says that all is as this cpctl made it.</summary>
[Trait("Category", "Unit")]
public sealed class OwnObjectsDeletedTests : IDisposable
{
    private const string FlowControl = "/apis/flowcontrol.apiserver.k8s.io";

    private static readonly string[] DefaultRoles = ["system:kube-scheduler", "system:volume-scheduler", "system:kube-controller-manager"];

    private readonly FakeTimeProvider _time = new();
    private readonly FailureTracker _failures;
    private readonly TemporaryNode _node = new();
    private readonly FakeKubernetes _api = new();
    private readonly CpctlObjectsController _sut;
    private bool _isAdministrator;

    public OwnObjectsDeletedTests()
    {
        _failures = new FailureTracker(_time);
        var identity = new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443");
        SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.1:6443" }, TimeProvider.System).Save(_node.Paths);
        PutControlPlane(new ControlPlaneStatus());
        _api.Put(
            ResourceTypes.ControlPlaneNodes,
            new ControlPlaneNode
            {
                Metadata = new ObjectMeta { Name = "cp1", Uid = "u1" },
                Spec = new ControlPlaneNodeSpec { Role = NodeRoles.ControlPlane, Ip = "10.0.0.1" },
            }
        );
        _api.Raw[FlowControl] = FlowControlObjectsTests.Group("v1beta3");
        _api.Raw["/version"] = """{"gitVersion":"v1.29.9"}""";
        _sut = new CpctlObjectsController(
            _api.For(CpctlObjectsController.Declaration),
            async work =>
            {
                _isAdministrator = true;
                await work(_api.For(CpctlObjectsController.Declaration));
                _isAdministrator = false;
            },
            new ApiObjectsFromDiskRestorer(_node.Paths, identity),
            () => new OperatorStatus { Leads = true },
            "0.2.0",
            TimeProvider.System,
            NullLogger.Instance
        );
    }

    public static TheoryData<string> Names =>
        [
            .. CrdRbacManifests.For(null).Select(Name),
            "ConfigMap cluster-info",
            "ClusterRole cpctl:agent:cp1",
            "ClusterRoleBinding cpctl:agent:cp1",
            "ConfigMap own-objects",
            "PriorityLevelConfiguration cpctl",
            "FlowSchema cpctl",
        ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Kubeconfig => Info().Data!["kubeconfig"];

    public void Dispose() => _node.Dispose();

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Ensure_OneIsDeleted_IsMadeAgain(string name)
    {
        await EnsureAsync();
        var deleted = Applied(name).First();
        _api.Delete(deleted);
        await EnsureAsync();

        Assert.NotNull(await _api.TryGetAsync(deleted, Cancel));
    }

    [Fact]
    public async Task Ensure_AllAreDeleted_AllAreMadeAgain()
    {
        await EnsureAsync();
        var all = _api.Applied.ToArray();
        Array.ForEach(all, _api.Delete);
        await _api.DeleteAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret, Cancel);
        await EnsureAsync();

        foreach (var manifest in all)
            Assert.NotNull(await _api.TryGetAsync(manifest, Cancel));
        Assert.NotNull(await new SignersSecretStore(_api).RecipientAsync("cp1", Cancel));
    }

    [Theory]
    [InlineData("v1.29.9", 0)]
    [InlineData("v1.30.0", 4)]
    public async Task Ensure_AfterBootstrap_AppliesOnlyOtherDefinitionsAndRecordsItself(string bootstrapped, int definitions)
    {
        var release = ReleaseVersion.Parse(bootstrapped);
        foreach (var manifest in CrdRbacManifests.For(release).Append(CrdRbacManifests.BootstrapRecord(release)))
            await _api.ApplyAsync(manifest, CrdRbacManifests.FieldManager, Cancel);
        var before = _api.Applied.Count;
        await EnsureAsync();

        var applied = _api.Applied.Skip(before).ToArray();
        Assert.Equal(definitions, applied.Count(manifest => (string?)manifest["kind"] == "CustomResourceDefinition"));
        Assert.Equal("0.2.0", (string?)applied.Single(manifest => Name(manifest) == "ConfigMap own-objects")["data"]!["version"]);
        Assert.Contains(applied, manifest => Name(manifest) == "FlowSchema cpctl");
    }

    [Fact]
    public async Task Ensure_RulesAreEmptied_AreThereAgain()
    {
        await EnsureAsync();
        var role = Applied("ClusterRole cpctl:operators").First().DeepClone().AsObject();
        role["rules"] = new JsonArray();
        await _api.ApplyAsync(role, "somebody", Cancel);
        await EnsureAsync();

        Assert.NotEmpty((await _api.TryGetAsync(role, Cancel))!["rules"]!.AsArray());
    }

    [Theory]
    [InlineData("server: https://10.0.0.1:6443", "server: https://evil.example:6443")]
    [InlineData("certificate-authority-data: ", "certificate-authority-data: !")]
    [InlineData("certificate-authority-data: ", "certificate-authority: ")]
    [InlineData("clusters:", "clusters: []\nothers:")]
    [InlineData("clusters:", "clusters: {")]
    [InlineData("apiVersion", "\u0000")]
    public async Task Ensure_ClusterInfoIsEdited_IsPutRight(string part, string edited)
    {
        await EnsureAsync();
        var info = Info();
        var before = info.Data!["kubeconfig"];
        await EditAsync("kubeconfig", before.Replace(part, edited, StringComparison.Ordinal));
        await EditAsync("clusterId", Guid.Empty.ToString());
        await EditAsync("jws-kubeconfig-abcdef", "somebody's");
        await EnsureAsync();

        Assert.Equal(ClusterInfo.AuthoritiesOf(info), ClusterInfo.AuthoritiesOf(Info()));
        Assert.Contains("server: https://10.0.0.1:6443", Kubeconfig, StringComparison.Ordinal);
        Assert.Equal((info.Data["clusterId"], "somebody's"), (Info().Data!["clusterId"], Info().Data!["jws-kubeconfig-abcdef"]));
    }

    [Fact]
    public async Task Ensure_ClusterInfoHasMore_IsKept()
    {
        await EnsureAsync();
        await EditAsync(
            "kubeconfig",
            Kubeconfig.Replace(
                "server: https://10.0.0.1:6443",
                "server: https://elsewhere\n    tls-server-name: mine",
                StringComparison.Ordinal
            ) + "preferences:\n  colors: true\n"
        );
        await EnsureAsync();

        Assert.Contains("tls-server-name: mine", Kubeconfig, StringComparison.Ordinal);
        Assert.Contains("colors: true", Kubeconfig, StringComparison.Ordinal);
        Assert.DoesNotContain("elsewhere", Kubeconfig, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ensure_KeysOfANewerGeneration_AuthoritiesStay()
    {
        await EnsureAsync();
        var other = SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.1:6443" }, TimeProvider.System).Cluster.Bundle;
        await EditAsync(
            "kubeconfig",
            ((string)ClusterInfo.Of("kubernetes", "10.0.0.1:6443", other, Guid.NewGuid())["data"]!["kubeconfig"]!)!
        );
        PutControlPlane(new ControlPlaneStatus { Keys = new ClusterKeysStatus { Generation = 1 } });
        await EnsureAsync();
        Assert.Equal(other, ClusterInfo.AuthoritiesOf(Info()));

        PutControlPlane(new ControlPlaneStatus());
        await EnsureAsync();
        Assert.NotEqual(other, ClusterInfo.AuthoritiesOf(Info()));
    }

    [Fact]
    public async Task Ensure_FlowSchemaIsChanged_IsPutRight()
    {
        await EnsureAsync();
        var schema = Applied("FlowSchema cpctl").Single().DeepClone().AsObject();
        schema["spec"]!["priorityLevelConfiguration"]!["name"] = "catch-all";
        await _api.ApplyAsync(schema, "somebody", Cancel);
        await EnsureAsync();

        Assert.Equal("cpctl", (string?)(await _api.TryGetAsync(schema, Cancel))!["spec"]!["priorityLevelConfiguration"]!["name"]);
    }

    [Fact]
    public async Task Ensure_FlowControlIsServedInANewerVersion_IsWrittenInIt()
    {
        await EnsureAsync();
        _api.Raw[FlowControl] = FlowControlObjectsTests.Group("v1 v1beta3");
        await EnsureAsync();

        Assert.Equal(
            ["flowcontrol.apiserver.k8s.io/v1beta3", "flowcontrol.apiserver.k8s.io/v1"],
            Applied("FlowSchema cpctl").Select(manifest => (string?)manifest["apiVersion"])
        );
    }

    [Fact]
    public async Task Ensure_KubernetesIsUpgradedToAReleaseWithCelRules_DefinitionGetsThemOnce()
    {
        await EnsureAsync();
        _api.Raw["/version"] = """{"gitVersion":"v1.30.0"}""";
        await EnsureAsync();
        await EnsureAsync();

        Assert.Equal(
            [false, true],
            Applied("CustomResourceDefinition controlplanes.cpctl.dev")
                .Select(manifest => manifest.ToJsonString().Contains("x-kubernetes-validations", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Ensure_FlowControlIsTurnedOff_NothingIsMade()
    {
        _api.Refuse = (_, path) =>
            path == FlowControl ? new KubernetesApiException(HttpStatusCode.NotFound, "NotFound", "not served") : null;
        await EnsureAsync();

        Assert.Empty(Applied("FlowSchema cpctl"));
        Assert.NotEmpty(Applied("ConfigMap cluster-info"));
    }

    [Fact]
    public async Task Ensure_OperatorMayReadNothing_RightsAreGivenBackAndCelRulesStay()
    {
        _api.Raw["/version"] = """{"gitVersion":"v1.30.0"}""";
        _api.Refuse = (verb, _) =>
            verb == "get" && !_isAdministrator ? new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "no") : null;
        await Assert.ThrowsAsync<KubernetesApiException>(EnsureAsync);

        Assert.NotEmpty(Applied("ClusterRoleBinding cpctl:operators"));
        var definition = Applied("CustomResourceDefinition controlplanes.cpctl.dev").Single();
        Assert.Contains("x-kubernetes-validations", definition.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ensure_ANewerCpctlMadeThem_AreLeftAlone()
    {
        await EnsureAsync();
        await _api.ApplyAsync(CrdRbacManifests.VersionOf("9.0.0", CrdRbacManifests.For(null)).ToManifest(), "newer", Cancel);
        var deleted = Applied("ClusterRole cpctl:operators").First();
        _api.Delete(deleted);
        await EnsureAsync();

        Assert.Null(await _api.TryGetAsync(deleted, Cancel));
    }

    [Fact]
    public async Task Ensure_NodeLeaves_NothingIsSealedToIt()
    {
        await EnsureAsync();
        var node = _api.Get(ResourceTypes.ControlPlaneNodes, null, "cp1");
        node.Spec.Leave = true;
        _api.Put(ResourceTypes.ControlPlaneNodes, node);
        await new SignersSecretStore(_api).RemoveAsync("cp1", own: null, Cancel);
        await EnsureAsync();

        Assert.Null(await new SignersSecretStore(_api).RecipientAsync("cp1", Cancel));
    }

    [Fact]
    public async Task OwnBox_OfAnOperatorThatDoesNotLead_IsAddedOnlyToTheLeadersSecret()
    {
        var signers = new SignersSecretStore(_api);
        await _sut.EnsureOwnBoxAsync(Cancel);
        Assert.Null(await signers.GenerationAsync(Cancel));

        using var leader = SealingKey.Create();
        await signers.PutAsync(SignerSet.TryLoad(_node.Paths)!, "cp2", leader.PublicKey, Cancel);
        await _sut.EnsureOwnBoxAsync(Cancel);

        Assert.NotNull(await signers.RecipientAsync("cp1", Cancel));
        Assert.NotNull(await signers.RecipientAsync("cp2", Cancel));
    }

    [Theory]
    [InlineData("system:kube-scheduler", null, "User system:kube-scheduler")]
    [InlineData("system:volume-scheduler", null, "User system:kube-scheduler")]
    [InlineData("system:controller:job-controller", null, "ServiceAccount job-controller")]
    [InlineData("system:kube-scheduler", "true", "Group others, User system:kube-scheduler")]
    [InlineData("system:kube-scheduler", "false", "Group others")]
    public async Task Round_ADefaultBindingIsDeletedOrEdited_GetsItsComponentBack(string name, string? autoUpdate, string subjects)
    {
        ListRoles([.. DefaultRoles, "system:controller:job-controller", "view"]);
        var binding = JsonNode
            .Parse(
                $$"""
                {
                  "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding",
                  "metadata": { "name": "{{name}}", "annotations": { "rbac.authorization.kubernetes.io/autoupdate": "{{autoUpdate}}" } },
                  "roleRef": { "name": "{{name}}" }, "subjects": [{ "kind": "Group", "name": "others" }]
                }
                """
            )!
            .AsObject();
        if (autoUpdate is not null)
            await _api.ApplyAsync(binding, "somebody", Cancel);

        await RoundsAsync(1);
        var written = (_api.Applied.Count, _api.Writes.Count);
        await RoundsAsync(2);

        var stored = await _api.TryGetAsync(binding, Cancel);
        Assert.Equal(subjects, string.Join(", ", stored!["subjects"]!.AsArray().Select(one => $"{one!["kind"]} {one["name"]}")));
        Assert.Equal(written, (_api.Applied.Count, _api.Writes.Count));
        Assert.Empty(Applied("ClusterRoleBinding view"));
    }

    [Fact]
    public async Task Round_ADefaultRoleIsDeleted_IsNamedUntilItIsBack()
    {
        FailureTracker.Current = _failures;
        ListRoles(DefaultRoles[1..]);
        await RoundsAsync(2);

        var failure = Assert.Single(_failures.Lasting);
        Assert.Contains("ClusterRole system:kube-scheduler is missing", failure.Error, StringComparison.Ordinal);
        Assert.Contains("cpctl node restart cp1 kube-apiserver", failure.Remedy, StringComparison.Ordinal);

        ListRoles(DefaultRoles);
        await RoundsAsync(1);
        Assert.Empty(_failures.Lasting);
    }

    [Fact]
    public async Task Round_TheNamespaceStaysTerminating_SaysWhatHoldsItUntilItIsGone()
    {
        FailureTracker.Current = _failures;
        ListRoles(DefaultRoles);
        _api.Raw[StuckNamespace.Path] = """
            {
              "metadata": { "deletionTimestamp": "2026-01-02T03:04:05Z" },
              "status": { "conditions": [
                { "status": "False", "message": "All resources successfully discovered" },
                { "status": "True", "message": "finalizers remaining: example.com/backup-tool in 1 resource instances" }
              ] }
            }
            """;
        await RoundsAsync(1);

        var failure = Assert.Single(_failures.Lasting);
        Assert.EndsWith(
            "terminating: finalizers remaining: example.com/backup-tool in 1 resource instances",
            failure.Error,
            StringComparison.Ordinal
        );
        Assert.Contains("kubectl describe namespace cpctl-system", failure.Remedy, StringComparison.Ordinal);

        _api.Raw.Remove(StuckNamespace.Path);
        await RoundsAsync(1);
        Assert.Empty(_failures.Lasting);
    }

    private void PutControlPlane(ControlPlaneStatus status) =>
        _api.Put(ResourceTypes.ControlPlanes, new ControlPlane { Metadata = { Name = "cluster" }, Status = status });

    private IEnumerable<JsonObject> Applied(string name) => _api.Applied.Where(manifest => Name(manifest) == name);

    private void ListRoles(string[] names)
    {
        var items = names.Select(name => $$$"""{"metadata":{"name":"{{{name}}}"}}""");
        _api.Raw[ComponentRbacCheck.ListPath("clusterroles")] = $$"""{"items":[{{string.Join(',', items)}}]}""";
        _api.Raw[ComponentRbacCheck.ListPath("clusterrolebindings")] = "{}";
    }

    private async Task RoundsAsync(int count)
    {
        for (var round = 0; round < count; round++)
        {
            await _sut.RoundAsync(Cancel);
            _time.Advance(TimeSpan.FromSeconds(20));
        }
    }

    private ConfigMap Info() => _api.Get(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name);

    private Task<ConfigMap> EditAsync(string key, string value) =>
        _api.MergePatchAsync(
            ResourceTypes.ConfigMaps,
            ClusterInfo.Namespace,
            ClusterInfo.Name,
            new JsonObject { ["data"] = new JsonObject { [key] = value } },
            Cancel
        );

    private Task EnsureAsync() => _sut.EnsureAsync(Cancel);

    private static string Name(JsonObject manifest) =>
        $"{manifest["kind"]} {(manifest["metadata"]!["namespace"] is { } ns && (string)manifest["kind"]! != "ConfigMap" ? $"{ns}/" : "")}{manifest["metadata"]!["name"]}";
}
