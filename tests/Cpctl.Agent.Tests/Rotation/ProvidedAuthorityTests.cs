using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Provided;
using Cpctl.Pki.Signers;

namespace Cpctl.Agent.Tests.Rotation;

/// <summary>Rotations to an authority that somebody brings: it is taken up and no other, or refused and nothing changes.</summary>
[Trait("Category", "Unit")]
[Trait("Category", "Long")]
public sealed class ProvidedAuthorityTests
{
    [Theory]
    [InlineData(RotationName.Etcd, CaKind.Etcd, false, Traits = ["Category", "Full"])]
    [InlineData(RotationName.FrontProxy, CaKind.FrontProxy, false, Traits = ["Category", "Full"])]
    [InlineData(RotationName.Cluster, CaKind.Cluster, false)]
    [InlineData(RotationName.Etcd, CaKind.Etcd, true)]
    public async Task Rotate_Provided_EndsWithItAlone(string name, CaKind kind, bool operatorDiesAfterPublishing)
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        var brought = Make(simulation, kind);
        await simulation.RequestAsync(name, brought);
        if (operatorDiesAfterPublishing)
            await simulation.RotateAndDieAsync();
        await simulation.SettleAsync();

        Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
        Assert.All(simulation.Nodes, node => Assert.Equal(brought.Fingerprint, Assert.Single(node.Signers[kind].Trusted).Fingerprint));
        Assert.Null(await simulation.ProvidedAsync());
        Assert.Contains(name, simulation.Cluster.ControlPlane.Status!.Rotated!.Keys);
    }

    [Fact]
    public async Task Request_Provided_KeepsTheKeySealed()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        var brought = Make(simulation, CaKind.Etcd);
        await simulation.RequestAsync(RotationName.Etcd, brought);

        var secret = (await simulation.ProvidedAsync())!;
        Assert.Equal(simulation.Nodes.Select(node => node.Name), secret.Data!.Keys.Order(StringComparer.Ordinal));
        var key = Convert.FromBase64String(string.Concat(brought.Key.ToPem().Split('\n').Where(ring => !ring.StartsWith('-'))));
        Assert.All(secret.Data.Values, box => Assert.Equal(-1, box.AsSpan().IndexOf(key.AsSpan(key.Length / 2, 16))));
        Assert.All(secret.Data.Values, box => Assert.Equal(-1, box.AsSpan().IndexOf("PRIVATE KEY"u8)));
    }

    [Fact]
    public async Task Rotate_ByScheduleAfterwards_MakesItsOwn()
    {
        using var simulation = await SimulatedRotation.CreateAsync(1);
        var brought = Make(simulation, CaKind.FrontProxy);
        await simulation.RequestAsync(RotationName.FrontProxy, brought);
        await simulation.SettleAsync();
        var controlPlane = simulation.Cluster.ControlPlane;
        controlPlane.Spec.Certificates.RotateEvery = new RotationIntervals { FrontProxy = "24h" };
        simulation.Cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, controlPlane);
        await simulation.SettleAsync();

        Assert.NotEqual(RotationStepNames.Refused, simulation.Rotation!.Step);
        Assert.NotEqual(brought.Fingerprint, simulation.Nodes[0].Signers.FrontProxy.Active.Fingerprint);
    }

    [Theory]
    [InlineData("in use", "CN=etcd-ca is the etcd CA already", Traits = ["Category", "Full"])]
    [InlineData(
        "another's key",
        "CN=front-proxy-ca has the same key as the front-proxy CA: a certificate of one would be accepted as one of the other"
    )]
    [InlineData("expired meanwhile", "CN=etcd-ca: expired at", Traits = ["Category", "Full"])]
    [InlineData(
        "gone",
        "the provided CA can't be read: Secret cpctl-system/brought-authority no longer exists",
        Traits = ["Category", "Full"]
    )]
    [InlineData(
        "the leader joined since",
        "the provided CA can't be read: it is not sealed to cp1, which joined later and leads now",
        Traits = ["Category", "Full"]
    )]
    [InlineData("altered", "the provided CA can't be read", Traits = ["Category", "Full"])]
    [InlineData("exchanged", "the provided CA can't be read: its fingerprint is ", Traits = ["Category", "Full"])]
    [InlineData(
        "of an earlier release",
        "the provided CA can't be read: the request contains no fingerprint",
        Traits = ["Category", "Full"]
    )]
    [InlineData("of another request", "the provided CA can't be read: it was provided for another request", Traits = ["Category", "Full"])]
    public async Task Rotate_Unfit_IsRefusedAndNothingChanges(string fault, string expected)
    {
        using var simulation = await SimulatedRotation.CreateAsync(fault is "the leader joined since" or "altered" ? 2 : 1);
        var brought = fault switch
        {
            "in use" => simulation.Initial.Etcd.Active,
            "another's key" => simulation.Initial.FrontProxy.Active,
            "expired meanwhile" => CaKeyPair.Create(CaKind.Etcd, KeyAlgorithm.EcdsaP256, TimeSpan.FromMinutes(1), simulation.Cluster.Time),
            _ => Make(simulation, CaKind.Etcd),
        };
        await simulation.RequestAsync(RotationName.Etcd, brought);
        await BreakAsync(simulation, fault);
        await simulation.SettleAsync();

        Assert.Equal(RotationStepNames.Refused, simulation.Rotation!.Step);
        Assert.StartsWith(expected, simulation.Rotation.Waiting, StringComparison.Ordinal);
        Assert.NotNull(simulation.Rotation.CompletedAt);
        Assert.Null(simulation.Cluster.ControlPlane.Status!.Rotated);
        Assert.All(simulation.Nodes, node =>
            Assert.Equal(simulation.Initial.Etcd.Active.Fingerprint, Assert.Single(node.Signers.Etcd.Trusted).Fingerprint)
        );
        Assert.Null(await simulation.ProvidedAsync());

        simulation.Request(RotationName.Etcd);
        await simulation.SettleAsync();
        Assert.Equal(RotationStepNames.Complete, simulation.Rotation.Step);
    }

    private static CaKeyPair Make(SimulatedRotation simulation, CaKind kind) =>
        CaKeyPair.Create(kind, KeyAlgorithm.EcdsaP256, TimeSpan.FromDays(3650), simulation.Cluster.Time);

    private static async Task BreakAsync(SimulatedRotation simulation, string fault)
    {
        var secret = (await simulation.ProvidedAsync())!;
        var boxes = new Dictionary<string, byte[]>(secret.Data!, StringComparer.Ordinal);
        switch (fault)
        {
            case "expired meanwhile":
                simulation.Cluster.Time.Advance(TimeSpan.FromMinutes(2));
                break;
            case "gone":
                await new UserSuppliedCaSecret(simulation.Cluster.Kubernetes).RemoveAsync(default);
                break;
            case "the leader joined since":
                boxes.Remove("cp1");
                simulation.Cluster.Kubernetes.Put(ResourceTypes.Secrets, secret with { Data = boxes });
                break;
            case "altered":
                boxes["cp1"] = boxes["cp2"];
                simulation.Cluster.Kubernetes.Put(ResourceTypes.Secrets, secret with { Data = boxes });
                break;
            case "exchanged":
                // By somebody who can write Secrets and knows the request, but not what it asks for.
                var request = RotationRequest.Of(simulation.Cluster.ControlPlane)!;
                await new UserSuppliedCaSecret(simulation.Cluster.Kubernetes).PutAsync(request, Make(simulation, CaKind.Etcd), default);
                break;
            case "of an earlier release":
                var asked = RotationRequest.Of(simulation.Cluster.ControlPlane)! with { Fingerprint = "" };
                await new UserSuppliedCaSecret(simulation.Cluster.Kubernetes).PutAsync(asked, Make(simulation, CaKind.Etcd), default);
                simulation.Annotate(asked.ToString());
                break;
            case "of another request":
                simulation.Annotate("etcd/other/brought/0af1");
                break;
        }
    }
}
