using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>
/// An annotation that authenticates the Secret holding the cluster's CAs and keys. It lists the hash of each node's encrypted copy in that
/// Secret. Every trusted key of the cluster CA signs the list, so a node that is one step behind in a CA rotation can still verify it.
/// Forging it takes a CA key; write access to the Secret is not enough.
/// </summary>
internal sealed record SignersSecretSignature
{
    /// <summary>The generation of the cluster's CAs and keys in the Secret: a counter that each step of a rotation increases.</summary>
    public required long Generation { get; init; }

    /// <summary>
    /// Maps each node to the hexadecimal SHA-256 of its encrypted copy of the cluster's CAs and keys. The copy includes the public key to
    /// which it is encrypted, so the hash protects that key too.
    /// </summary>
    public required IReadOnlyDictionary<string, string> Boxes { get; init; }

    /// <summary>Maps each CA's fingerprint to its signature.</summary>
    public required IReadOnlyDictionary<string, byte[]> Signatures { get; init; }

    /// <param name="signers">The CAs and keys that the encrypted copies contain.</param>
    /// <param name="boxes">Every node's encrypted copy.</param>
    internal static SignersSecretSignature Sign(SignerSet signers, IReadOnlyDictionary<string, byte[]> boxes)
    {
        var hashes = boxes.ToDictionary(box => box.Key, box => Hash(box.Value), StringComparer.Ordinal);
        var content = Content(signers.ClusterId, signers.Generation, hashes);
        return new SignersSecretSignature
        {
            Generation = signers.Generation,
            Boxes = hashes,
            Signatures = ClusterCaSignatures.Sign(signers, content),
        };
    }

    /// <returns>The signature in the Secret's annotation; null if the annotation is missing or unreadable.</returns>
    internal static SignersSecretSignature? Of(Secret secret) =>
        JsonRecordReader.TryRead(
            secret.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.SignedBoxesAnnotation),
            JoiningJson.Default.SignersSecretSignature
        );

    internal string ToText() => JsonSerializer.Serialize(this, JoiningJson.Default.SignersSecretSignature);

    /// <summary>Whether one of the given CAs signed this list for the given cluster id.</summary>
    internal bool IsSignedBy(IEnumerable<X509Certificate2> authorities, Guid clusterId) =>
        ClusterCaSignatures.IsSignedBy(Signatures, authorities, Content(clusterId, Generation, Boxes));

    /// <summary>Returns the nodes' encrypted copies in the Secret whose hashes are in this signed list, and ignores all others.</summary>
    internal IReadOnlyDictionary<string, byte[]> Genuine(Secret secret) =>
        (secret.Data ?? new Dictionary<string, byte[]>(StringComparer.Ordinal))
            .Where(entry => Boxes.GetValueOrDefault(entry.Key) == Hash(entry.Value))
            .ToDictionary(StringComparer.Ordinal);

    private static string Hash(byte[] box) => Convert.ToHexStringLower(SHA256.HashData(box));

    private static byte[] Content(Guid clusterId, long generation, IReadOnlyDictionary<string, string> boxes)
    {
        var text = new StringBuilder().Append(CultureInfo.InvariantCulture, $"cpctl.dev/signers/v1\n{clusterId}\n{generation}\n");
        foreach (var (node, hash) in boxes.OrderBy(box => box.Key, StringComparer.Ordinal))
            text.Append(node).Append(' ').Append(hash).Append('\n');

        return Encoding.UTF8.GetBytes(text.ToString());
    }
}
