using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Joining;

/// <summary>A join that would be admitted, whose parts a test spoils one at a time.</summary>
internal sealed class JoinCase : IDisposable
{
    internal static readonly DateTimeOffset Now = new(2030, 1, 2, 3, 4, 5, TimeSpan.Zero);

    internal JoinCase(NodeRole role = NodeRole.ControlPlane)
    {
        Role = role;
        TokenSecret = BootstrapTokenSecret.Create(Token, role, Now.AddHours(1), null);
        Username = $"system:bootstrap:{Token.Id}";
        Groups = [BootstrapTokenSecret.Group(role), "system:bootstrappers", "system:authenticated"];
        Pem = NodeCsrBuilder.Create("cp2", "10.0.0.12", role, Key, role == NodeRole.ControlPlane ? Sealing.PublicKey : null);
    }

    internal NodeRole Role { get; }
    internal BootstrapToken Token { get; } = BootstrapToken.Generate();
    internal PrivateKey Key { get; } = PrivateKey.Create(KeyAlgorithm.EcdsaP256);
    internal SealingKey Sealing { get; } = SealingKey.Create();
    internal Secret? TokenSecret { get; set; }
    internal string Username { get; set; }
    internal IReadOnlyList<string> Groups { get; set; }
    internal string Pem { get; set; }
    internal IReadOnlyList<string> Usages { get; set; } = ["digital signature", "client auth"];
    internal ControlPlaneNode? ControlPlaneNode { get; set; }
    internal KubeNode? KubeNode { get; set; }
    internal string? SealedTo { get; set; }
    internal string Signer { get; set; } = WellKnownNames.NodeSigner;
    internal List<EvictedNode> Evicted { get; } = [];
    internal Dictionary<string, string> Addresses { get; } = new(StringComparer.Ordinal);

    internal ControlPlaneSpec Spec { get; } = new();

    internal JoinPolicyInputs Facts =>
        new()
        {
            Request = Request,
            Now = Now,
            Token = TokenSecret,
            ControlPlaneNode = ControlPlaneNode,
            KubeNode = KubeNode,
            SealedTo = SealedTo,
            Addresses = Addresses,
            Evicted = Evicted,
            Spec = Spec,
            ApiServerNames = new HashSet<string>(["10.96.0.1", "10.0.0.10", "lb", "*.api.example"], StringComparer.Ordinal),
        };

    internal CertificateSigningRequest Request
    {
        get
        {
            var request = NodeCsrBuilder.ToObject("cpctl-join", "cp2", Signer, LeafKeyUsage.Client, Pem);
            request.Spec.Username = Username;
            request.Spec.Groups = Groups;
            request.Spec.Usages = Usages;
            return request;
        }
    }

    public void Dispose() => Sealing.Dispose();

    /// <summary>Builds the ControlPlaneNode of a worker that was admitted earlier.</summary>
    internal static ControlPlaneNode Worker(string? uid = "u2", string ip = "10.0.0.12", string? key = null) =>
        new()
        {
            Metadata = new ObjectMeta
            {
                Name = "cp2",
                Uid = uid,
                Annotations = key is null
                    ? null
                    : new Dictionary<string, string>(StringComparer.Ordinal) { [WellKnownNames.IdentityAnnotation] = key },
            },
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker, Ip = ip },
        };

    internal string KeyFingerprint => "sha256:" + Convert.ToHexStringLower(SHA256.HashData(Key.PublicKeyInfo));

    /// <summary>Makes the request come from the worker's own agent, with or without a uid in its groups.</summary>
    internal void AskAsWorker(string? uid)
    {
        (Username, TokenSecret) = ("cpctl:agent:cp2", null);
        Groups = uid is null ? ["cpctl:workers"] : ["cpctl:workers", $"cpctl:node:{uid}"];
    }

    /// <summary>Records the eviction of a worker.</summary>
    internal void Evict(string name, string uid, string? key = null) =>
        Evicted.Add(
            new EvictedNode
            {
                Name = name,
                Uid = uid,
                Role = NodeRoles.Worker,
                EvictedAt = Now,
                Key = key,
            }
        );

    internal void UseToken(string by) =>
        TokenSecret!.Metadata.Annotations = new Dictionary<string, string>(TokenSecret.Metadata.Annotations!, StringComparer.Ordinal)
        {
            [WellKnownNames.UsedByAnnotation] = by,
        };

    internal void SetToken(string field, string value) =>
        TokenSecret!.Data = new Dictionary<string, byte[]>(TokenSecret.Data!, StringComparer.Ordinal)
        {
            [field] = Encoding.UTF8.GetBytes(value),
        };
}
