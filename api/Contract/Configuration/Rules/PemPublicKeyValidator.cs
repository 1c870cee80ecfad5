using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates PEM public keys in a setting.</summary>
internal static partial class PemPublicKeyValidator
{
    /// <summary>
    /// Whether the text consists of one or more RSA or ECDSA public keys and nothing else. A PEM block with joined or indented lines counts
    /// as invalid, because Go programs would skip it.
    /// </summary>
    public static bool AreIn(string pem) =>
        PemBlock().Matches(pem) is { Count: > 0 } keys
        && string.IsNullOrWhiteSpace(PemBlock().Replace(pem, ""))
        && keys.All(key => IsKey(RSA.Create(), key.Value) || IsKey(ECDsa.Create(), key.Value));

    private static bool IsKey(AsymmetricAlgorithm algorithm, string pem)
    {
        using (algorithm)
        {
            try
            {
                algorithm.ImportFromPem(pem);
                return true;
            }
            catch (Exception e) when (e is CryptographicException or ArgumentException)
            {
                return false;
            }
        }
    }

    [GeneratedRegex(
        @"^-----BEGIN PUBLIC KEY-----[ \t\r]*\n[^-]*\n-----END PUBLIC KEY-----[ \t\r]*$",
        RegexOptions.Multiline | RegexOptions.NonBacktracking
    )]
    private static partial Regex PemBlock();
}
