using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Cpctl.KmsPlugin.Tokens.Protocol;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Cpctl.KmsPlugin.Tokens;

/// <summary>The external JWT signer gRPC service that API servers call. It signs with an ECDSA key.</summary>
/// <param name="key">A P-256 key.</param>
/// <param name="others">Public keys whose tokens are accepted as well, as SubjectPublicKeyInfo.</param>
internal sealed class TokenSigner(ECDsa key, IReadOnlyList<byte[]> others, TimeProvider time) : ExternalJWTSigner.ExternalJWTSignerBase
{
    /// <summary>
    /// The maximum token lifetime. API servers extend pods' tokens to a year if allowed, for clients that do not refresh them.
    /// </summary>
    private const long LongestLife = 366 * 24 * 3600;

    private readonly byte[] _publicKey = key.ExportSubjectPublicKeyInfo();

    public override Task<SignJWTResponse> Sign(SignJWTRequest request, ServerCallContext context)
    {
        var header = Text($$"""{"alg":"ES256","kid":"{{IdOf(_publicKey)}}","typ":"JWT"}""");
        var signature = key.SignData(Encoding.ASCII.GetBytes($"{header}.{request.Claims}"), HashAlgorithmName.SHA256);
        return Task.FromResult(new SignJWTResponse { Header = header, Signature = Base64Url.EncodeToString(signature) });
    }

    public override Task<FetchKeysResponse> FetchKeys(FetchKeysRequest request, ServerCallContext context)
    {
        var answer = new FetchKeysResponse { DataTimestamp = Timestamp.FromDateTimeOffset(time.GetUtcNow()), RefreshHintSeconds = 60 };
        answer.Keys.Add(KeyOf(_publicKey, isOld: false));
        answer.Keys.Add(others.Select(other => KeyOf(other, isOld: true)));
        return Task.FromResult(answer);
    }

    public override Task<MetadataResponse> Metadata(MetadataRequest request, ServerCallContext context) =>
        Task.FromResult(new MetadataResponse { MaxTokenExpirationSeconds = LongestLife });

    private static Key KeyOf(byte[] publicKey, bool isOld) =>
        new()
        {
            KeyId = IdOf(publicKey),
            Key_ = ByteString.CopyFrom(publicKey),
            ExcludeFromOidcDiscovery = isOld,
        };

    /// <summary>Derives a key's id in the same way as an API server that reads the key from a file.</summary>
    private static string IdOf(byte[] publicKey) => Base64Url.EncodeToString(SHA256.HashData(publicKey));

    private static string Text(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
}
