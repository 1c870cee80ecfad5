using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>
/// The token in a Secret of type kubernetes.io/service-account-token: a JSON Web Token without expiry, which the API server accepts as long
/// as the Secret holds exactly this text.
/// </summary>
/// <param name="Content">Header and claims, as signed.</param>
/// <param name="Claims">The claims, Base64url-encoded as in the token.</param>
/// <param name="Signature">The signature of <paramref name="Content"/>.</param>
internal sealed record LegacyServiceAccountToken(string Content, string Claims, byte[] Signature)
{
    internal const string SecretType = "kubernetes.io/service-account-token";
    internal const string DataKey = "token";

    private const string Issuer = "kubernetes/serviceaccount";
    private const string ClaimPrefix = "kubernetes.io/serviceaccount/";

    /// <returns>The Secret's token; null if it has none, or one that was not issued for this Secret, which API servers reject.</returns>
    internal static LegacyServiceAccountToken? Of(Secret secret)
    {
        if (
            secret.Type != SecretType
            || secret.Data?.GetValueOrDefault(DataKey) is not { } bytes
            || Encoding.UTF8.GetString(bytes).Split('.') is not [var header, var claims, var signature]
        )
        {
            return null;
        }

        try
        {
            using var json = JsonDocument.Parse(Base64Url.DecodeFromChars(claims));
            return
                Claim(json, "iss") == Issuer
                && Claim(json, ClaimPrefix + "namespace") == secret.Metadata.Namespace
                && Claim(json, ClaimPrefix + "secret.name") == secret.Metadata.Name
                ? new LegacyServiceAccountToken($"{header}.{claims}", claims, Base64Url.DecodeFromChars(signature))
                : null;
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    internal bool IsSignedBy(ServiceAccountPublicKey key) => key.Verifies(Encoding.UTF8.GetBytes(Content), Signature);

    /// <summary>Returns a token with the same claims, signed by the given key, with Kubernetes' usual JWT header.</summary>
    internal string SignWith(PrivateKey key)
    {
        var identifier = Base64Url.EncodeToString(SHA256.HashData(key.PublicKeyInfo));
        var header = $$"""{"alg":"{{key.TokenAlgorithm}}","kid":"{{identifier}}"}""";
        var content = $"{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(header))}.{Claims}";
        return $"{content}.{Base64Url.EncodeToString(key.SignToken(Encoding.UTF8.GetBytes(content)))}";
    }

    /// <summary>Omits the token, which is a credential.</summary>
    public override string ToString() => "token of a Secret";

    private static string? Claim(JsonDocument claims, string name) =>
        claims.RootElement.ValueKind == JsonValueKind.Object
        && claims.RootElement.TryGetProperty(name, out var value)
        && value.ValueKind == JsonValueKind.String
            ? value.GetString()
            : null;
}
