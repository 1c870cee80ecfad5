using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Cluster.Tests.OwnObjects;

/// <summary>Somebody deletes what is cpctl's own; the mark says that all is as this cpctl made it.</summary>
[Trait("Category", "Unit")]
public sealed class OwnObjectsDeletedTests : OwnObjectsTestBase
{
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

    private string Kubeconfig => Info().Data!["kubeconfig"];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Ensure_OneIsDeleted_IsMadeAgain(string name)
    {
        await EnsureAsync();
        var deleted = Applied(name).First();
        Api.Delete(deleted);
        await EnsureAsync();

        Assert.NotNull(await Api.TryGetAsync(deleted, Cancellation));
    }

    [Fact]
    public async Task Ensure_AllAreDeleted_AllAreMadeAgain()
    {
        await EnsureAsync();
        var all = Api.Applied.ToArray();
        Array.ForEach(all, Api.Delete);
        await Api.DeleteAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret, Cancellation);
        await EnsureAsync();

        foreach (var manifest in all)
            Assert.NotNull(await Api.TryGetAsync(manifest, Cancellation));
        Assert.NotNull(await new SignersSecretStore(Api).RecipientAsync("cp1", Cancellation));
    }

    [Theory]
    [InlineData("v1.29.9", 0)]
    [InlineData("v1.30.0", 4)]
    public async Task Ensure_AfterBootstrap_AppliesOnlyOtherDefinitionsAndRecordsItself(string bootstrapped, int definitions)
    {
        var release = ReleaseVersion.Parse(bootstrapped);
        foreach (var manifest in CrdRbacManifests.For(release).Append(CrdRbacManifests.BootstrapRecord(release)))
            await Api.ApplyAsync(manifest, CrdRbacManifests.FieldManager, Cancellation);
        var before = Api.Applied.Count;
        await EnsureAsync();

        var applied = Api.Applied.Skip(before).ToArray();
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
        await Api.ApplyAsync(role, "somebody", Cancellation);
        await EnsureAsync();

        Assert.NotEmpty((await Api.TryGetAsync(role, Cancellation))!["rules"]!.AsArray());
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
        await Api.ApplyAsync(schema, "somebody", Cancellation);
        await EnsureAsync();

        Assert.Equal("cpctl", (string?)(await Api.TryGetAsync(schema, Cancellation))!["spec"]!["priorityLevelConfiguration"]!["name"]);
    }

    [Fact]
    public async Task Ensure_FlowControlIsServedInANewerVersion_IsWrittenInIt()
    {
        await EnsureAsync();
        Api.Raw[FlowControl] = FlowControlObjectsTests.Group("v1 v1beta3");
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
        Api.Raw["/version"] = """{"gitVersion":"v1.30.0"}""";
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
        Api.Refuse = (_, path) =>
            path == FlowControl ? new KubernetesApiException(HttpStatusCode.NotFound, "NotFound", "not served") : null;
        await EnsureAsync();

        Assert.Empty(Applied("FlowSchema cpctl"));
        Assert.NotEmpty(Applied("ConfigMap cluster-info"));
    }

    [Fact]
    public async Task Ensure_OperatorMayReadNothing_RightsAreGivenBackAndCelRulesStay()
    {
        Api.Raw["/version"] = """{"gitVersion":"v1.30.0"}""";
        Api.Refuse = (verb, _) =>
            verb == "get" && !IsAdministrator ? new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "no") : null;
        await Assert.ThrowsAsync<KubernetesApiException>(EnsureAsync);

        Assert.NotEmpty(Applied("ClusterRoleBinding cpctl:operators"));
        var definition = Applied("CustomResourceDefinition controlplanes.cpctl.dev").Single();
        Assert.Contains("x-kubernetes-validations", definition.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ensure_ANewerCpctlMadeThem_AreLeftAlone()
    {
        await EnsureAsync();
        await Api.ApplyAsync(CrdRbacManifests.VersionOf("9.0.0", CrdRbacManifests.For(null)).ToManifest(), "newer", Cancellation);
        var deleted = Applied("ClusterRole cpctl:operators").First();
        Api.Delete(deleted);
        await EnsureAsync();

        Assert.Null(await Api.TryGetAsync(deleted, Cancellation));
    }

    [Fact]
    public async Task Ensure_NodeLeaves_NothingIsSealedToIt()
    {
        await EnsureAsync();
        var node = Api.Get(ResourceTypes.ControlPlaneNodes, null, "cp1");
        node.Spec.Leave = true;
        Api.Put(ResourceTypes.ControlPlaneNodes, node);
        await new SignersSecretStore(Api).RemoveAsync("cp1", own: null, Cancellation);
        await EnsureAsync();

        Assert.Null(await new SignersSecretStore(Api).RecipientAsync("cp1", Cancellation));
    }

    [Fact]
    public async Task OwnBox_OfAnOperatorThatDoesNotLead_IsAddedOnlyToTheLeadersSecret()
    {
        var signers = new SignersSecretStore(Api);
        await Sut.EnsureOwnBoxAsync(Cancellation);
        Assert.Null(await signers.GenerationAsync(Cancellation));

        using var leader = SealingKey.Create();
        await signers.PutAsync(SignerSet.TryLoad(Node.Paths)!, "cp2", leader.PublicKey, Cancellation);
        await Sut.EnsureOwnBoxAsync(Cancellation);

        Assert.NotNull(await signers.RecipientAsync("cp1", Cancellation));
        Assert.NotNull(await signers.RecipientAsync("cp2", Cancellation));
    }

    private ConfigMap Info() => Api.Get(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name);

    private Task<ConfigMap> EditAsync(string key, string value) =>
        Api.MergePatchAsync(
            ResourceTypes.ConfigMaps,
            ClusterInfo.Namespace,
            ClusterInfo.Name,
            new JsonObject { ["data"] = new JsonObject { [key] = value } },
            Cancellation
        );

    private Task EnsureAsync() => Sut.EnsureAsync(Cancellation);
}
