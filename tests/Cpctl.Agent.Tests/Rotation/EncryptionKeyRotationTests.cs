using Cpctl.Pki.Rotation;

namespace Cpctl.Agent.Tests.Rotation;

/// <summary>Stored objects follow the encryption key and the list of encrypted resources.</summary>
[Trait("Category", "Unit")]
public sealed class EncryptionKeyRotationTests
{
    /// <summary>At each step in between, every API server reads everything: <see cref="SimulatedRotation.AssertTrust"/>.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task EncryptedResources_ChangedThereAndBack_AreEncryptedAndDecrypted()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        for (var i = 0; i < 5; i++)
            simulation.Use(simulation.Nodes[i % 3], i);

        simulation.Encrypt("configmaps");
        for (var round = 0; round < 12; round++)
        {
            simulation.Cluster.Time.Advance(TimeSpan.FromSeconds(20));
            await simulation.WorkAsync(rounds: 1);
            simulation.Use(simulation.Nodes[round % 3], round);
        }

        var key = simulation.Nodes[0].Signers.Encryption;
        Assert.Equal((RotationStepNames.Complete, RotationName.Encryption), (simulation.Rotation!.Step, simulation.Rotation.Name));
        Assert.Equal([key.Active.Name], simulation.Values.EncryptionKeysOf("configmaps"));
        Assert.Equal([key.Active.Name], simulation.Values.EncryptionKeysOf("secrets"));
        Assert.NotEqual(simulation.Initial.Encryption.Active.Name, key.Active.Name);

        simulation.Encrypt();
        await simulation.SettleAsync();

        Assert.Equal([LoadedKeys.Plain], simulation.Values.EncryptionKeysOf("configmaps"));
        Assert.All(simulation.Nodes, node => Assert.Equal([node.Signers.Encryption.Active.Name], node.Loaded!.Decrypts));
        Assert.All(simulation.Nodes, node => Assert.Equal(["secrets"], node.Loaded!.Providers.Keys));
        var generation = simulation.Nodes[0].Signers.Generation;
        await simulation.WorkAsync(rounds: 3);
        Assert.Equal(generation, simulation.Nodes[0].Signers.Generation);
    }

    /// <summary>Agents take keys up without a revision: no API server would start with this list.</summary>
    [Fact]
    public async Task RotateEncryption_TheListOfResourcesIsInvalid_KeepsThoseOfThePresentKey()
    {
        using var simulation = await SimulatedRotation.CreateAsync(3);
        simulation.Encrypt("secrets", "configmaps");
        simulation.Request(RotationName.Encryption);
        await simulation.SettleAsync();

        // The rotation goes on when the spec is valid, for only then there are revisions.
        Assert.Empty(simulation.Nodes[0].Signers.Encryption.Next!.Resources);
    }
}
