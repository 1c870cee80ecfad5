using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;

namespace Cpctl.Agent.Tests.Rotation;

/// <summary>The encryption key is rotated to one that a KMS holds, and back.</summary>
[Trait("Category", "Unit")]
[Trait("Category", "Long")]
public sealed class RotationToKmsTests
{
    /// <summary>
    /// Also an API server that restarts by itself, whenever that is, sees the socket of every plugin that it needs:
    /// <see cref="RotatingNode"/>.
    /// </summary>
    [Fact]
    [Trait("Category", "Full")]
    public async Task Kms_NamedAndRemoved_EncryptsOnceItsPluginAnswersEverywhere()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3, "v1.33.0");
        simulation.Use(simulation.Nodes[0], 1);
        simulation.Nodes[1].KmsProblem = "it does not answer";
        await simulation.Nodes[1].CheckCertificatesAsync();

        simulation.EncryptBy(new KmsSpec { Name = "vault", Endpoint = RotatingNode.KmsEndpoint });
        await simulation.WorkAsync(rounds: 3);
        Assert.Null(simulation.Rotation);

        simulation.Nodes[1].KmsProblem = null;
        await RestartingAsync();
        Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
        var key = simulation.Nodes[0].Signers.Encryption.Active;
        Assert.StartsWith("vault-", key.Name, StringComparison.Ordinal);
        Assert.Equal([$"{key.Name}.secrets"], simulation.Values.EncryptionKeysOf("secrets"));

        simulation.EncryptBy(null);
        await RestartingAsync();
        Assert.Equal([simulation.Nodes[0].Signers.Encryption.Active.Name], simulation.Values.EncryptionKeysOf("secrets"));
        Assert.All(simulation.Nodes, node =>
        {
            Assert.Empty(node.Loaded!.KmsEndpoints);
            Assert.DoesNotContain("/run/kms", node.ApiServerManifest, StringComparison.Ordinal);
        });

        async Task RestartingAsync()
        {
            for (var round = 0; round < 20; round++)
            {
                simulation.Cluster.Time.Advance(TimeSpan.FromSeconds(40));
                await simulation.RotateAsync();
                foreach (var node in simulation.Nodes)
                {
                    await node.CheckCertificatesAsync();
                    node.RestartApiServer();
                }

                simulation.AssertTrust();
                await simulation.WorkAsync(rounds: 1);
            }
        }
    }

    /// <summary>Nothing is encrypted with the next key yet, so nobody needs its plugin.</summary>
    [Fact]
    public async Task Kms_RemovedAfterItsPluginWasLost_RotatesToAKeyOfTheClusterInstead()
    {
        using var simulation = await SimulatedRotation.CreateAsync(1, "v1.33.0");
        simulation.Use(simulation.Nodes[0], 1);
        simulation.EncryptBy(new KmsSpec { Name = "vault", Endpoint = RotatingNode.KmsEndpoint });
        await simulation.WorkAsync(rounds: 1);
        foreach (var node in simulation.Nodes)
        {
            node.KmsProblem = "it does not answer";
            await node.CheckCertificatesAsync();
        }

        await simulation.WorkAsync(rounds: 1);
        Assert.Equal(RotationStepNames.Trusting, simulation.Rotation!.Step);
        Assert.Equal([RotatingNode.KmsEndpoint], simulation.Cluster.ControlPlane.Status!.Keys!.KmsEndpoints);

        simulation.EncryptBy(null);
        await simulation.WorkAsync(rounds: 1);
        Assert.Null(simulation.Cluster.ControlPlane.Status!.Keys!.KmsEndpoints);
        Assert.All(simulation.Nodes, node => Assert.DoesNotContain("/run/kms", node.ApiServerManifest, StringComparison.Ordinal));

        for (var round = 0; round < 20 && simulation.Rotation!.Step != RotationStepNames.Complete; round++)
        {
            simulation.Cluster.Time.Advance(TimeSpan.FromSeconds(40));
            await simulation.WorkAsync(rounds: 1);
        }

        Assert.Equal(RotationStepNames.Complete, simulation.Rotation!.Step);
        var key = simulation.Nodes[0].Signers.Encryption.Active;
        Assert.Null(key.Kms);
        Assert.Equal([key.Name], simulation.Values.EncryptionKeysOf("secrets"));
    }
}
