using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Preflight;
using Cpctl.NodeLocal;

namespace Cpctl.Workstation.Files;

/// <summary>Validates the rules for a Hosts object that its schema can't express. Pure.</summary>
internal static class HostsSpecValidator
{
    private const int LongestLabel = 63;

    public static IEnumerable<ConfigProblem> Check(HostsSpec spec, ControlPlaneSpec cluster, IReadOnlyCollection<string> pools)
    {
        var controlPlane = spec.Hosts.Count(host => host.Role == NodeRole.ControlPlane);
        if (controlPlane == 0)
            yield return new("spec.hosts", "has no control-plane host", "a cluster needs one", "Give a host role: control-plane.");
        if (controlPlane > 1 && cluster is { ControlPlaneEndpoint: null, VirtualAddresses: [] })
        {
            yield return new(
                "spec.hosts",
                $"has {controlPlane} control-plane hosts, but the ControlPlane has no address that leads to all of them",
                "clients would depend on the first host",
                "Set spec.virtualIP.address to a free address, or spec.controlPlaneEndpoint to a load balancer."
            );
        }

        foreach (var check in (spec.Ignore ?? []).Except(PreflightCatalog.All.Select(known => known.Name), StringComparer.Ordinal))
        {
            yield return new(
                "spec.ignore",
                $"names {check}",
                "there is no such preflight check",
                "Use a name that `cpctl preflight` prints."
            );
        }

        if (spec.Proxy?.Url is { Length: > 0 } proxy && !IsProxy(proxy))
            yield return new("spec.proxy.url", "is no proxy", "it needs a host, and http, https or socks5", "Write http://HOST:PORT.");
        if (spec.Proxy?.NoProxy?.All(IsWord) == false)
            yield return new("spec.proxy.noProxy", "can't be used", "an entry is empty or has a space", "List names, addresses or ranges.");

        foreach (var (index, host) in spec.Hosts.Index())
        {
            foreach (var (field, why) in Problems(host, spec.Hosts.Take(index), pools))
                yield return new($"spec.hosts[{index}]{field}", "can't be used", why, "Correct it.");
        }
    }

    private static IEnumerable<(string Field, string Why)> Problems(
        HostEntry host,
        IEnumerable<HostEntry> earlier,
        IReadOnlyCollection<string> pools
    )
    {
        if (host.Target.Problem is { } problem)
            yield return ("", problem);
        if (earlier.Any(other => string.Equals(other.Target.ToString(), host.Target.ToString(), StringComparison.OrdinalIgnoreCase)))
            yield return (".address", $"{host.Target} is listed twice");
        if (host.Name is { } name && !NodeName.IsValid(name))
            yield return (".name", "a node's name has at most 63 lower-case letters, digits, dashes and dots");
        if (
            host.NodeIP?.Split(',') is { } addresses
            && (addresses.Length > 2 || !addresses.All(one => IpAddressRules.TryParse(one, out _)))
        )
        {
            yield return (".nodeIP", "it must be an IP address, or two with a comma between them");
        }

        if (host.Pool is { } pool && !pools.Contains(pool, StringComparer.Ordinal))
            yield return (".pool", $"the file has no NodePool {pool}");
        if (host.Zone is { } zone && !IsLabelValue(zone))
            yield return (".zone", "a zone has at most 63 letters, digits and . - _ and begins and ends with a letter or digit");
    }

    private static bool IsWord(string? text) => text is { Length: > 0 } && text.All(letter => letter > ' ');

    private static bool IsProxy(string text) =>
        IsWord(text)
        && Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https" or "socks5", Host: not "" };

    private static bool IsLabelValue(string text) =>
        text.Length is > 0 and <= LongestLabel
        && char.IsAsciiLetterOrDigit(text[0])
        && char.IsAsciiLetterOrDigit(text[^1])
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_');
}
