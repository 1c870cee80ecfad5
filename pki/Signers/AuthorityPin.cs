using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Pki.Signers;

/// <summary>
/// The hash of a CA's SubjectPublicKeyInfo, as sha256:&lt;64 hex digits&gt;. It is the value of <c>cpctl join --ca-cert-hash</c>, and the
/// same as that of kubeadm's <c>--discovery-token-ca-cert-hash</c>.
/// </summary>
public readonly partial record struct AuthorityPin
{
    private AuthorityPin(string value) => Value = value;

    public string Value { get; }

    public static AuthorityPin Of(X509Certificate2 certificate) =>
        new("sha256:" + Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo())));

    /// <returns>False when the text is not a CA public key hash.</returns>
    public static bool TryParse(string text, out AuthorityPin pin)
    {
        var normal = text.Trim().ToLowerInvariant();
        pin = new AuthorityPin(normal);
        return Form().IsMatch(normal);
    }

    /// <summary>Parses a CA hash; null if the text is missing or malformed. Use it where validation has already reported errors.</summary>
    public static AuthorityPin? ParseOrNull(string? text) => text is not null && TryParse(text, out var pin) ? pin : null;

    public override string ToString() => Value;

    [GeneratedRegex("^sha256:[0-9a-f]{64}$", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Form();
}
