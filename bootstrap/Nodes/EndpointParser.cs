using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>Parses an API address that a user entered: HOST, HOST:PORT or an https URL.</summary>
public static class EndpointParser
{
    /// <summary>Normalizes the text to host:port, the format of the spec.</summary>
    /// <exception cref="CpctlException">Exit code 2: the text is no endpoint.</exception>
    public static string Complete(string text) =>
        TryParse(text, out var host, out var port)
            ? string.Create(CultureInfo.InvariantCulture, $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{port}")
            : throw new CpctlException(
                ExitCode.BadInput,
                $"'{text}' is not an endpoint",
                "it must be HOST or HOST:PORT",
                "Write it as in api.example.org:6443 or [fd00::a]:6443."
            );

    /// <param name="host">A name or an address, IPv6 without brackets.</param>
    /// <param name="port">The API server's default port when the text names none.</param>
    public static bool TryParse(string text, out string host, out int port)
    {
        if (text.StartsWith("https://", StringComparison.Ordinal))
            text = text["https://".Length..].TrimEnd('/');
        var colon = text.LastIndexOf(':');
        port = ComponentPorts.ApiServer;
        host = text;
        if (
            colon > 0
            && !text.EndsWith(']')
            && !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port)
        )
        {
            return false;
        }
        if (colon > 0 && !text.EndsWith(']'))
            host = text[..colon];
        host = host.Trim('[', ']');
        return Uri.CheckHostName(host) != UriHostNameType.Unknown && port is > 0 and < 65536;
    }
}
