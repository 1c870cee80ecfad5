using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Agent.Tests.Rotation;

[Trait("Category", "Unit")]
[Trait("Category", "Long")]
public sealed class RotationControllerTests
{
    [Theory]
    [InlineData(false, "has no copy for cp2", "cp1")]
    [InlineData(true, "has no copy for cp2", "cp1", "cp2")]
    [InlineData(true, "until status.etcd lists")]
    public async Task Rotate_SecretWasRecreatedWithoutANode_WaitsUntilItHasItsCopy(bool isObjectGone, string why, params string[] voters)
    {
        using var simulation = await SimulatedRotation.CreateAsync(2);
        var (api, token) = (simulation.Cluster.Kubernetes, TestContext.Current.CancellationToken);
        await api.DeleteAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret, token);
        var cp2 = api.Get(ResourceTypes.ControlPlaneNodes, null, "cp2");
        simulation.ListVoters(voters);
        if (isObjectGone)
            await api.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", token);
        simulation.Request(RotationName.FrontProxy);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(simulation.RotateAsync);

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
        simulation.ListVoters("cp1", "cp2");
        api.Put(ResourceTypes.ControlPlaneNodes, cp2);
        var late = simulation.Nodes[1];
        using var key = late.Key;
        Assert.True(await new SignersSecretStore(api).PutAsync(late.Signers, late.Name, key.PublicKey, token));
        await simulation.SettleAsync();
        Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
    }

    [Theory]
    [InlineData(RotationName.Etcd, CaKind.Etcd)]
    [InlineData(RotationName.FrontProxy, CaKind.FrontProxy)]
    [InlineData(RotationName.Cluster, CaKind.Cluster)]
    public async Task Rotate_OnlyWhenAsked_EndsWithTheNewAuthorityAloneAndTellsNoKey(string name, CaKind kind)
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        var api = simulation.Cluster.Kubernetes;
        var writes = api.Writes.Count;
        await simulation.RotateAsync();
        Assert.Equal(writes, api.Writes.Count);

        simulation.Request(name);
        await simulation.SettleAsync();

        Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
        Assert.Null(simulation.Rotation.Waiting);
        Assert.NotNull(simulation.Rotation.CompletedAt);
        foreach (var node in simulation.Nodes)
        {
            Assert.NotEqual(simulation.Initial[kind].Active.Fingerprint, node.Signers[kind].Active.Fingerprint);
            Assert.Single(node.Signers[kind].Trusted);
            Assert.All(Enum.GetValues<CaKind>().Where(other => other != kind), other =>
                Assert.Equal(simulation.Initial[other].Active.Fingerprint, node.Signers[other].Active.Fingerprint)
            );
        }

        var events = await api.ListAsync(ResourceTypes.Events, "default", null, TestContext.Current.CancellationToken);
        Assert.Equal(4, events.Items.Count(progress => progress.Reason?.StartsWith("Rotation", StringComparison.Ordinal) == true));
        AssertTellsNoKey(simulation);
    }

    [Theory]
    [InlineData(RotationName.Etcd, 65)]
    [InlineData(RotationName.Encryption, 5)]
    public async Task Rotate_AllNodesAcceptTheNextKey_IsNotUsedWhileReplacedApiServersDrain(string name, int seconds)
    {
        using var simulation = await SimulatedRotation.CreateAsync(1);
        simulation.Request(name);
        foreach (var (later, isTrusting) in new[] { (0, true), (seconds - 1, true), (1, false) })
        {
            simulation.Cluster.Time.Advance(TimeSpan.FromSeconds(later));
            await simulation.WorkAsync(rounds: 4);
            Assert.Equal(isTrusting, simulation.Rotation!.Step == RotationStepNames.Trusting);
        }
    }

    /// <summary>`kubectl replace --force`, or a tool that deletes and creates: the request comes along, the status does not.</summary>
    [Theory]
    [InlineData(RotationName.Cluster)]
    [InlineData(RotationName.Etcd, Traits = ["Category", "Full"])]
    public async Task Rotate_TheControlPlaneIsMadeAgainAfterwards_NothingIsRotatedAgain(string name)
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        simulation.Request(name);
        await simulation.SettleAsync();
        await simulation.WorkAsync(rounds: 4);
        var (before, keys) = (simulation.Nodes[0].Signers, simulation.Cluster.ControlPlane.Status!.Keys!);
        var revisions = simulation.Cluster.Revisions().Count;
        simulation.RecreateControlPlane();
        await simulation.WorkAsync(rounds: 8);

        Assert.Equal(before.Generation, simulation.Nodes[0].Signers.Generation);
        Assert.Equal((RotationStepNames.Complete, name), (simulation.Rotation!.Step, simulation.Rotation.Name));
        Assert.Equivalent(keys, simulation.Cluster.ControlPlane.Status!.Keys, strict: true);
        Assert.Equal(revisions, simulation.Cluster.Revisions().Count);
    }

    /// <summary>Somebody saved the ControlPlane to a file after the first rotation, and applies the file after the second.</summary>
    [Fact]
    public async Task Rotate_AnEarlierRequestIsAppliedAgain_NothingIsRotatedAgain()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        simulation.Request(RotationName.FrontProxy);
        await simulation.SettleAsync();
        var saved = simulation.Cluster.ControlPlane.Metadata.Annotations;
        simulation.Request(RotationName.Etcd);
        await simulation.SettleAsync();
        var before = simulation.Nodes[0].Signers.Generation;
        var now = simulation.Cluster.ControlPlane;
        simulation.Cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, now with { Metadata = now.Metadata with { Annotations = saved } });
        await simulation.WorkAsync(rounds: 8);

        Assert.Equal(before, simulation.Nodes[0].Signers.Generation);
        Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
    }

    /// <summary>Under a new name, or in place of a node's own box: the node whose box is gone is waited for then.</summary>
    [Fact]
    public async Task Rotate_SomebodyPatchedInABox_ItGetsNoKey()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        using var intruder = await simulation.PatchInABoxAsync("cp9");
        simulation.Request(RotationName.FrontProxy);
        await simulation.SettleAsync();

        Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
        Assert.DoesNotContain(simulation.Published().Data!.Values, box => SealedBox.RecipientOf(box) == intruder.PublicKey.Fingerprint);
    }

    [Fact]
    public async Task Rotate_SomebodyTookTheSignatureAway_NothingIsPublishedAndItIsTold()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        using var intruder = await simulation.PatchInABoxAsync("cp9");
        await simulation.PatchSignersAsync(
            new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { ["cpctl.dev/signed-boxes"] = null } } }
        );
        simulation.Request(RotationName.FrontProxy);
        await simulation.SettleAsync();

        Assert.Null(simulation.Rotation);
        Assert.All(simulation.Nodes, node => Assert.Equal(0, node.Signers.Generation));
        Assert.Contains("SignersRefused", simulation.Cluster.Kubernetes.Everything());
    }

    [Fact]
    public async Task Rotate_ClusterOfAnOlderCpctl_IsSignedFirstAndThenTakesNothingElse()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        await simulation.ForgetSignaturesAsync();
        await simulation.WorkAsync(1);
        Assert.All(simulation.Nodes, node => Assert.True(node.Signers.IsAuthenticated));
        Assert.All(simulation.Nodes, node => Assert.Equal(0, node.Signers.Generation));

        simulation.Request(RotationName.Cluster);
        await simulation.SettleAsync();

        Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
        Assert.All(simulation.Nodes, node =>
            Assert.NotEqual(simulation.Initial.Cluster.Active.Fingerprint, Assert.Single(node.Signers.Cluster.Trusted).Fingerprint)
        );
    }

    [Fact]
    public async Task RotateServiceAccount_Asked_WaitsUntilTokensHaveEnded()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        simulation.Use(simulation.Nodes[0], 1);
        simulation.Request(RotationName.ServiceAccount);
        await simulation.WorkAsync(rounds: 3);
        simulation.Cluster.Time.Advance(TimeSpan.FromSeconds(5));
        await simulation.WorkAsync(rounds: 3);
        Assert.Equal(RotationStepNames.Reissuing, simulation.Rotation!.Step);
        Assert.Equal("the old key is still needed for tokens until 2026-01-02 13:00:05Z", simulation.Rotation.Waiting);

        await simulation.SettleAsync();
        Assert.Equal(RotationStepNames.Complete, simulation.Rotation.Step);
        var key = simulation.Nodes[0].Signers.ServiceAccounts.Active.PublicKeyPem();
        Assert.NotEqual(simulation.Initial.ServiceAccounts.Active.PublicKeyPem(), key);
        Assert.All(simulation.Nodes, node => Assert.Equal((key, key), (Assert.Single(node.Loaded!.Accepts), node.Loaded.SignsWith)));
    }

    [Fact]
    public async Task Rotate_AnotherAskedMeanwhile_IsDoneAfterwards()
    {
        using var simulation = await SimulatedRotation.CreateAsync(1);
        simulation.Request(RotationName.Etcd);
        await simulation.RotateAndDieAsync();
        simulation.Request(RotationName.FrontProxy);
        await simulation.SettleAsync();
        Assert.Equal((RotationName.FrontProxy, RotationStepNames.Complete), (simulation.Rotation!.Name, simulation.Rotation.Step));
        Assert.All([CaKind.Etcd, CaKind.FrontProxy], kind =>
        {
            Assert.NotEqual(simulation.Initial[kind].Active.Fingerprint, simulation.Nodes[0].Signers[kind].Active.Fingerprint);
            Assert.Single(simulation.Nodes[0].Signers[kind].Trusted);
        });
    }

    private static void AssertTellsNoKey(SimulatedRotation simulation)
    {
        var told = simulation.Cluster.Kubernetes.Everything();
        var authorities = simulation.Nodes.SelectMany(node => Enum.GetValues<CaKind>().SelectMany(kind => node.Signers[kind].Trusted));
        Assert.All(authorities, authority => Assert.DoesNotContain(authority.Key.ToPem().Split('\n')[1], told, StringComparison.Ordinal));

        // Neither as text nor as the base64 of a Secret, at whatever offset it begins.
        Assert.All(["PRIVATE KEY", "UFJJVkFURSBLRV", "BSSVZBVEUgS0VZ", "QUklWQVRFIEtFW"], mark =>
            Assert.DoesNotContain(mark, told, StringComparison.Ordinal)
        );
    }
}
