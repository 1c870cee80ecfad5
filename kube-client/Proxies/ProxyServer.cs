using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace Cpctl.KubeClient.Proxies;

/// <summary>A proxy and its login.</summary>
/// <param name="Address">The proxy's URL without user and password, because .NET prints the URL in errors.</param>
/// <param name="Login">Null for none.</param>
internal sealed record ProxyServer(Uri Address, NetworkCredential? Login)
{
    private const int SocksPort = 1080;

    /// <summary>The value of Proxy-Authorization. Null without a login, and for SOCKS, which has its own handshake.</summary>
    public AuthenticationHeaderValue? Authorization =>
        Login is not null && Address.Scheme is "http" or "https"
            ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{Login.UserName}:{Login.Password}")))
            : null;

    /// <param name="text">[SCHEME://][USER[:PASSWORD]@]HOST[:PORT], with percent escapes in the login. The default scheme is http.</param>
    /// <returns>The parsed proxy; null if the text is not a valid proxy address.</returns>
    public static ProxyServer? TryParse(string text)
    {
        var (scheme, rest) = text.Trim().Split("://", 2) is [var given, var behind]
            ? (given.ToLowerInvariant(), behind)
            : ("http", text.Trim());

        // Treat socks5h as socks5, because .NET already lets a SOCKS5 proxy resolve names.
        scheme = scheme == "socks5h" ? "socks5" : scheme;
        var at = rest.LastIndexOf('@');
        if (
            scheme is not ("http" or "https" or "socks5" or "socks4" or "socks4a")
            || !Uri.TryCreate($"{scheme}://{rest[(at + 1)..]}", UriKind.Absolute, out var url)
            || url.Host.Length == 0
        )
        {
            return null;
        }

        var login = at > 0 ? rest[..at].Split(':', 2).Select(Uri.UnescapeDataString).ToArray() : null;
        return new(
            new UriBuilder(scheme, url.Host, url.Port < 0 ? SocksPort : url.Port).Uri,
            login is null ? null : new NetworkCredential(login[0], login.ElementAtOrDefault(1) ?? "")
        );
    }

    /// <summary>Parses a URL as Go does, which allows an unescaped @ in the user name or password.</summary>
    /// <exception cref="UriFormatException">It is no URL.</exception>
    public static Uri ParseUrl(string text)
    {
        var at = Math.Max(text.LastIndexOf('@'), 0);
        return new Uri(text[..at].Replace("@", "%40", StringComparison.Ordinal) + text[at..]);
    }

    public override string ToString() => $"{Address.Host}:{Address.Port}";
}
