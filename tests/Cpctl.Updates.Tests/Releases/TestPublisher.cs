using System.Buffers.Binary;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Updates.Releases;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Cpctl.Updates.Tests.Releases;

/// <summary>Signs as minisign does, with a key that is in the tests alone.</summary>
internal sealed class TestPublisher
{
    private readonly byte[] _secret = new byte[Ed25519.SecretKeySize];
    private readonly byte[] _id = new byte[8];

    /// <param name="id">Each has a key of its own.</param>
    public TestPublisher(byte id = 1)
    {
        _secret[0] = id;
        BinaryPrimitives.WriteUInt64LittleEndian(_id, id);
        var open = new byte[Ed25519.PublicKeySize];
        Ed25519.GeneratePublicKey(_secret, 0, open, 0);
        PublicKey = Convert.ToBase64String([.. "Ed"u8, .. _id, .. open]);
    }

    public string PublicKey { get; }

    public SignedReleaseIndex Sign(ReleaseIndex index) => Sign(JsonSerializer.SerializeToUtf8Bytes(index, ApiJson.Default.ReleaseIndex));

    public SignedReleaseIndex Sign(byte[] content)
    {
        var digest = new Blake2bDigest(512);
        digest.BlockUpdate(content, 0, content.Length);
        var hash = new byte[64];
        digest.DoFinal(hash, 0);
        var signature = Sign64(hash);
        var global = Sign64([.. signature, .. "a comment"u8]);
        return new SignedReleaseIndex(
            content,
            $"untrusted comment: x\n{Convert.ToBase64String([.. "ED"u8, .. _id, .. signature])}\ntrusted comment: a comment\n{Convert.ToBase64String(global)}\n"
        );
    }

    /// <summary>An index that is valid for a month.</summary>
    public static ReleaseIndex Index(DateTimeOffset now, long sequence, params Release[] releases) =>
        new()
        {
            ApiVersion = ReleaseIndex.SupportedApiVersion,
            Kind = ReleaseIndex.OnlyKind,
            Sequence = sequence,
            Expires = now.AddDays(30),
            Releases = releases,
        };

    /// <summary>A release of a month ago, in channel stable.</summary>
    public static Release Release(string kubernetes, DateTimeOffset now, string etcd = "3.5.30") =>
        new()
        {
            Name = kubernetes,
            Kubernetes = kubernetes,
            Etcd = etcd,
            Channels = ["stable"],
            Published = now.AddDays(-30),
        };

    private byte[] Sign64(byte[] content)
    {
        var signature = new byte[Ed25519.SignatureSize];
        Ed25519.Sign(_secret, 0, content, 0, content.Length, signature, 0);
        return signature;
    }
}
