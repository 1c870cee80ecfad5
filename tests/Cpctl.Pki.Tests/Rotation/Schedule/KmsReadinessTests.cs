using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Rotation.Schedule;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Rotation.Schedule;

[Trait("Category", "Unit")]
public sealed class KmsReadinessTests
{
    private const string Silent =
        "the KMS plugin at unix:///run/kms/plugin.sock on cp2 can't be used: it does not answer: Connection refused";

    private static readonly KmsSpec Kms = new() { Name = "vault", Endpoint = "unix:///run/kms/plugin.sock" };

    /// <summary>
    /// Steps that restart API servers wait for a plugin that is silent on one node; storing objects again does not, and neither does the
    /// end of a rotation that leaves the KMS. Each rotation leads from one kind of key to another.
    /// </summary>
    [Theory]
    [InlineData("Begin", "local", "local", null)]
    [InlineData("Begin", "local", "kms", Silent)]
    [InlineData("Begin", "kms", "local", Silent)]
    [InlineData("Activate", "local", "kms", Silent)]
    [InlineData("Activate", "local", "local", null)]
    [InlineData("Replace", "local", "kms", null)]
    [InlineData("Drop", "local", "kms", Silent)]
    [InlineData("Drop", "kms", "local", null)]
    public void Objection_APluginIsSilent_HoldsStepsThatNeedIt(string step, string from, string to, string? expected)
    {
        RotationStep next = step switch
        {
            "Activate" => new RotationStep.ActivateNextKey(),
            "Drop" => new RotationStep.DropRetiredKey(),
            "Replace" => new RotationStep.RewriteDataWithActiveKey("1 of 2 Secrets"),
            _ => new RotationStep.NoRotationInProgress(),
        };

        Assert.Equal(expected, KmsReadiness.Objection(next, Rotation(next, from, to), () => Settings(to), Nodes));
    }

    [Fact]
    public void Objection_OtherKeysThanThatOfEncryption_None()
    {
        var context = Rotation(new RotationStep.ActivateNextKey(), "local", "kms");
        var other = context with { Rotation = context.Rotation with { Name = RotationName.Etcd } };

        Assert.Null(KmsReadiness.Objection(new RotationStep.ActivateNextKey(), other, () => Settings("kms"), Nodes));
    }

    private static ControlPlaneNode[] Nodes => [Node("cp1", null), Node("cp2", "it does not answer: Connection refused")];

    private static PkiSettings Settings(string key) => new() { Endpoint = "", Kms = key == "kms" ? Kms : null };

    private static RotationContext Rotation(RotationStep next, string from, string to)
    {
        var ring = RotationStrategies.Find(RotationName.Encryption)!;
        var signers = SignerSet.Create(Settings("local"), TimeProvider.System);
        signers = signers.With(new EncryptionKeys { Active = EncryptionKey.CreateNext(Settings(from), TimeProvider.System) });
        if (next is not RotationStep.NoRotationInProgress)
            signers = ring.Publish(signers, Settings(to), TimeProvider.System);
        if (next is RotationStep.RewriteDataWithActiveKey or RotationStep.DropRetiredKey)
            signers = ring.Activate(signers);
        var rotation = new KeyRotationStatus { Id = "1", Name = RotationName.Encryption };
        var status = new ControlPlaneStatus { Rotation = next is RotationStep.NoRotationInProgress ? null : rotation };
        return new RotationContext(new ControlPlane { Status = status }, rotation, signers, ring.Of(signers));
    }

    private static ControlPlaneNode Node(string name, string? problem) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.ControlPlane },
            Status = new ControlPlaneNodeStatus
            {
                AgentVersion = "2",
                Capabilities = new AgentCapabilitiesStatus { AgentVersion = "2", Names = [AgentCapabilitiesStatus.KmsPlugins] },
                KmsPlugins = [new KmsPluginStatus { Endpoint = Kms.Endpoint, Problem = problem }],
            },
        };
}
