using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation.Schedule;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Rotation.Schedule;

[Trait("Category", "Unit")]
public sealed class EncryptionConfigChangeDetectorTests
{
    private const string Can = AgentCapabilitiesStatus.EncryptedResources;

    [Theory]
    [InlineData("", "", Can, false)]
    [InlineData("", "configmaps", Can, true)]
    [InlineData("configmaps", "", Can, true)]
    [InlineData("configmaps pods", "pods configmaps", Can, false)]
    [InlineData("", "configmap", Can, false)] // an invalid spec gets no revision
    [InlineData("", "configmaps", "", false)] // an agent of an earlier release
    public void IsDue_OtherResourcesThanTheKeyEncrypts_WhenEveryNodeCanReadThem(
        string encrypted,
        string wanted,
        string capabilities,
        bool expected
    )
    {
        var key = new EncryptionKey("a", EncryptionProvider.Secretbox, new byte[32]) { Resources = List(encrypted) };

        Assert.Equal(expected, IsDue(key, new EncryptionSpec { Resources = List(wanted) }, Node(capabilities)));
    }

    /// <summary>A KMS is written as its name, and what an agent says of its plugin as NAME or NAME!PROBLEM.</summary>
    [Theory]
    [InlineData(null, "a", "a", true)]
    [InlineData(null, "a", "", false)] // not probed yet
    [InlineData(null, "a", "a!connection refused", false)]
    [InlineData("a", "a", "a", false)]
    [InlineData("a", "b", "a b", true)]
    [InlineData("a", "b", "a", false)]
    [InlineData("a", null, "a", true)]
    public void IsDue_AnotherKmsOrNone_WhenItsPluginAnswersOnEveryNode(string? active, string? wanted, string told, bool expected)
    {
        var key = Kms(active) is { } kms
            ? new EncryptionKey("a-1", kms)
            : new EncryptionKey("a", EncryptionProvider.Secretbox, new byte[32]);
        var node = Node($"{Can} {AgentCapabilitiesStatus.KmsPlugins}");
        node.Status!.KmsPlugins =
        [
            .. List(told)
                .Select(text => text.Split('!'))
                .Select(parts => new KmsPluginStatus { Endpoint = Endpoint(parts[0]), Problem = parts.ElementAtOrDefault(1) }),
        ];

        Assert.Equal(expected, IsDue(key, new EncryptionSpec { Kms = Kms(wanted) }, node));
    }

    private static bool IsDue(EncryptionKey active, EncryptionSpec wanted, ControlPlaneNode node)
    {
        var controlPlane = new ControlPlane
        {
            Spec = new ControlPlaneSpec { Version = "v1.36.2", Encryption = wanted },
        };
        var worker = new ControlPlaneNode { Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker } };
        return EncryptionConfigChangeDetector.IsDue(controlPlane, new EncryptionKeys { Active = active }, [node, worker]);
    }

    private static ControlPlaneNode Node(string capabilities) =>
        new()
        {
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.ControlPlane },
            Status = new ControlPlaneNodeStatus
            {
                AgentVersion = "2",
                Capabilities = new AgentCapabilitiesStatus { AgentVersion = "2", Names = List(capabilities) },
            },
        };

    private static KmsSpec? Kms(string? name) => name is null ? null : new KmsSpec { Name = name, Endpoint = Endpoint(name) };

    private static string Endpoint(string name) => $"unix:///run/{name}/plugin.sock";

    private static string[] List(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
