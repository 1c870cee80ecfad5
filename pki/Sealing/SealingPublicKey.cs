using System.Buffers.Text;
using System.Security.Cryptography;

namespace Cpctl.Pki.Sealing;

/// <summary>The public key of a <see cref="SealingKey"/>, to which secrets for one node are encrypted.</summary>
public sealed class SealingPublicKey(byte[] publicKeyInfo)
{
    private const string P256 = "1.2.840.10045.3.1.7";
    private const string UrnPrefix = "urn:cpctl:sealing:";

    /// <summary>The public key as a DER SubjectPublicKeyInfo.</summary>
    public byte[] PublicKeyInfo { get; } = publicKeyInfo;

    /// <summary>sha256:&lt;hex&gt; of the key.</summary>
    public string Fingerprint => "sha256:" + Convert.ToHexStringLower(SHA256.HashData(PublicKeyInfo));

    /// <summary>The public key encoded as a URI, in which form a join request carries it.</summary>
    public string Urn => UrnPrefix + Base64Url.EncodeToString(PublicKeyInfo);

    /// <returns>Null when the URI does not encode a P-256 public key in the format of a join request.</returns>
    public static SealingPublicKey? TryParseUrn(string uri)
    {
        if (!uri.StartsWith(UrnPrefix, StringComparison.Ordinal))
            return null;

        try
        {
            var key = new SealingPublicKey(Base64Url.DecodeFromChars(uri.AsSpan(UrnPrefix.Length)));
            using var opened = key.Open();
            return key;
        }
        catch (Exception e) when (e is FormatException or CryptographicException)
        {
            return null;
        }
    }

    public override string ToString() => Fingerprint;

    /// <exception cref="CryptographicException">Not a public key on P-256.</exception>
    internal ECDiffieHellman Open()
    {
        var key = ECDiffieHellman.Create();
        try
        {
            key.ImportSubjectPublicKeyInfo(PublicKeyInfo, out var read);
            if (read == PublicKeyInfo.Length && key.ExportParameters(includePrivateParameters: false).Curve.Oid.Value == P256)
                return key;
        }
        catch (PlatformNotSupportedException)
        {
            // Treat a key on an unsupported elliptic curve as invalid; it is rejected below.
        }

        key.Dispose();
        throw new CryptographicException("a sealing key is a P-256 public key");
    }
}
