using System.Globalization;
using System.Net;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.KubeClient.Proxies;

/// <summary>The entries of NO_PROXY, with the meaning that Go's package httpproxy gives them. A malformed entry matches nothing.</summary>
public sealed class NoProxyList(IReadOnlyList<string> entries)
{
    public IReadOnlyList<string> Entries => entries;

    public static NoProxyList FromEnvironment(Func<string, string?> variable) =>
        new(ProxySelector.Read(variable, "NO_PROXY").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));

    /// <summary>Whether connections to the host bypass the proxy. Loopback always does. Names are not resolved.</summary>
    /// <param name="host">A name, or an address without brackets.</param>
    /// <param name="port">The destination port; null to ask about all ports, in which case only entries without a port match.</param>
    public bool Excludes(string host, int? port)
    {
        var address = AddressOf(host);
        return host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (address is not null && IPAddress.IsLoopback(address))
            || entries.Any(entry => Matches(entry, host, address, port));
    }

    /// <summary>Whether a single NO_PROXY entry covers the whole IP range.</summary>
    public bool Excludes(IpRange part) =>
        entries.Any(entry =>
            entry == "*" || (IpRange.TryParse(entry, out var range) && range.Prefix <= part.Prefix && range.Contains(part.Written))
        );

    private static bool Matches(string entry, string host, IPAddress? address, int? port)
    {
        if (entry == "*")
            return true;
        if (IpRange.TryParse(entry, out var range))
            return address is not null && range.Contains(address);
        var (name, onlyPort) = SplitPort(entry);
        if (name.Length == 0 || (onlyPort.Length > 0 && onlyPort != port?.ToString(CultureInfo.InvariantCulture)))
            return false;
        if (address is not null)
            return address.Equals(AddressOf(name));

        // "example.org" matches itself and its subdomains; ".example.org" and "*.example.org" match only the subdomains.
        var domain = name.StartsWith("*.", StringComparison.Ordinal) ? name[1..] : name;
        return domain.StartsWith('.')
            ? host.EndsWith(domain, StringComparison.OrdinalIgnoreCase)
            : $".{host}".EndsWith($".{domain}", StringComparison.OrdinalIgnoreCase);
    }

    private static (string Host, string Port) SplitPort(string entry) =>
        entry.Split("]:") is [['[', .. var address], var behindBracket] ? (address, behindBracket)
        : entry.Split(':') is [var host, var port] ? (host, port)
        : (entry, "");

    private static IPAddress? AddressOf(string host) =>
        !IpRange.TryParseAddress(host.Split('%')[0], out var address) ? null
        : address.IsIPv4MappedToIPv6 ? address.MapToIPv4()
        : address;
}
