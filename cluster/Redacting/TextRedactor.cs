using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cluster.Redacting;

/// <summary>
/// Removes credentials from a text: this node's known secrets, and anything that matches a secret pattern. Names, subjects, fingerprints
/// and certificates are public and stay readable.
/// </summary>
public sealed partial class TextRedactor(IReadOnlyCollection<string> secrets)
{
    public const string Mark = UrlPasswordRedactor.Mark;

    private const RegexOptions Options = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>The regex timeout for one text, in milliseconds, so that a pathological log can't stall collecting diagnostics.</summary>
    private const int Limit = RegexTimeout.Milliseconds;

    /// <summary>Patterns that match a label followed by a secret. The label is kept.</summary>
    private static readonly Regex[] Named =
    [
        BootstrapToken(),
        LastApplied(),
        Bearer(),
        Authorization(),
        .. SecretPatterns.Named,
        EncryptionSecret(),
    ];

    private readonly SearchValues<string> _secrets = SearchValues.Create([.. secrets], StringComparison.Ordinal);

    /// <exception cref="RegexMatchTimeoutException">Matching took too long, so the text must be left out.</exception>
    public string Apply(string text)
    {
        if (text.AsSpan().ContainsAny(_secrets))
            text = secrets.Aggregate(text, (rest, secret) => rest.Replace(secret, Mark, StringComparison.Ordinal));

        text = PrivateKey().Replace(text, Mark);
        text = EncodedPem().Replace(text, found => HoldsKey(found.Value) ? Mark : found.Value);
        text = RecoveryKey().Replace(text, Mark);
        text = WebToken().Replace(text, Mark);
        text = SecretPatterns.Whole.Aggregate(text, (rest, pattern) => pattern.Replace(rest, Mark));
        text = UrlPasswordRedactor.Hide(text);
        return Named.Aggregate(text, (rest, pattern) => pattern.Replace(rest, $"${{kept}}{Mark}"));
    }

    /// <summary>
    /// Whether base64 text encodes a PEM private key. Decodes only the header line, because the text may be truncated after it.
    /// </summary>
    private static bool HoldsKey(string encoded)
    {
        var head = new byte[60];
        var whole = encoded.Length / 4 * 4;
        return Convert.TryFromBase64String(encoded[..Math.Min(whole, 80)], head, out var length)
            && Encoding.ASCII.GetString(head, 0, length).Contains("PRIVATE KEY", StringComparison.Ordinal);
    }

    /// <summary>Matches a PEM private key, even if it is truncated at either end or has JSON-escaped line breaks.</summary>
    [GeneratedRegex(
        @"-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----.*?(-----END [A-Z ]*PRIVATE KEY( BLOCK)?-----|\z)|\A[A-Za-z0-9+/=\s]*-----END [A-Z ]*PRIVATE KEY( BLOCK)?-----",
        Options | RegexOptions.Singleline,
        Limit
    )]
    private static partial Regex PrivateKey();

    /// <summary>Matches base64-encoded PEM, as in Secrets and kubeconfigs, by the encoding of "-----BEGIN".</summary>
    [GeneratedRegex("LS0tLS1CRUdJTi[A-Za-z0-9+/=]+", Options, Limit)]
    private static partial Regex EncodedPem();

    [GeneratedRegex("AGE-SECRET-KEY-1[0-9A-Z]+", Options | RegexOptions.IgnoreCase, Limit)]
    private static partial Regex RecoveryKey();

    [GeneratedRegex(@"\beyJ[\w-]{10,}\.[\w-]{10,}\.[\w-]+", Options, Limit)]
    private static partial Regex WebToken();

    /// <summary>A Kubernetes bootstrap token. The id before the dot is public; the rest is secret.</summary>
    [GeneratedRegex(@"\b(?<kept>[a-z0-9]{6}\.)[a-z0-9]{16}\b", Options, Limit)]
    private static partial Regex BootstrapToken();

    [GeneratedRegex(@"\b(?<kept>(Bearer|Basic)\s+)[\w.~+/=-]{8,}", Options | RegexOptions.IgnoreCase, Limit)]
    private static partial Regex Bearer();

    /// <summary>
    /// An Authorization header other than Bearer or Basic. Matches the whole value, because some schemes have several parts.
    /// </summary>
    [GeneratedRegex(
        @"(?<kept>\b(Proxy-)?Authorization\\?[""']?\s*[:=](?!\s*\\?[""']?(Bearer|Basic)\b)\s*\\?[""']?([A-Za-z][\w-]*[ \t]+)?)[^\r\n""'\\]{4,}",
        Options | RegexOptions.IgnoreCase,
        Limit
    )]
    private static partial Regex Authorization();

    /// <summary>kubectl's last-applied annotation, which holds a full copy of the object, including any secrets.</summary>
    [GeneratedRegex(
        @"(?<kept>kubectl\.kubernetes\.io/last-applied-configuration\\*[""']?\s*:\s*)(\\+"".*?[^\\]\\+""(?=\s*[,}])|""(\\.|[^""\\])*""|'[^']*'|[|>][-+]?[^\n]*(\n[ \t]+[^\n]*)*|[^\n]+)",
        Options,
        Limit
    )]
    private static partial Regex LastApplied();

    /// <summary>A key in an EncryptionConfiguration.</summary>
    [GeneratedRegex(@"(?<kept>\bsecret\\?[""']?\s*:\s*\\?[""']?)[A-Za-z0-9+/]{16,}={0,2}", Options | RegexOptions.IgnoreCase, Limit)]
    private static partial Regex EncryptionSecret();
}
