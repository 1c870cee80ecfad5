using System.Globalization;
using System.Net;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Bootstrap.Preflight.Firewalls;

/// <summary>An active firewall's rules, and the commands that open it further. Each command is a program and its arguments.</summary>
/// <param name="Rules">The rules for traffic to the machine itself.</param>
/// <param name="AllowPorts">Builds the command that opens ports, given a protocol, the ports and a source CIDR (null for any).</param>
/// <param name="AllowPods">Builds the commands still needed to allow a pod CIDR's traffic, both to the machine and forwarded.</param>
internal sealed record ActiveFirewall(
    string Name,
    IReadOnlyList<FirewallRule> Rules,
    Func<string, IReadOnlyList<int>, string?, string[]> AllowPorts,
    Func<IpRange, IEnumerable<string[]>> AllowPods
)
{
    /// <summary>The commands that put changes into effect.</summary>
    public IReadOnlyList<string[]> Reload { get; init; } = [];
}

/// <param name="Protocol">"tcp", "udp" or <see cref="Any"/>.</param>
/// <param name="Ports">A port, a range like 2379-2380, or <see cref="Any"/>.</param>
/// <param name="Source">An address, a range or the name of a set of addresses; null for every source.</param>
internal sealed record FirewallRule(string Protocol, string Ports, string? Source)
{
    public const string Any = "any";

    /// <summary>Whether the rule gives access to every port, as a rule for a trusted network does.</summary>
    public bool IsForAllPorts => Ports == Any;

    /// <summary>
    /// Whether this rule already handles the port, so that cpctl need not open it. A rule that names the port counts whatever its source,
    /// because the administrator has then chosen who may reach the port.
    /// </summary>
    public bool Covers(string protocol, int port, IPAddress node) =>
        (Protocol == Any || Protocol == protocol) && (IsForAllPorts ? IsFrom(node) : End(0) <= port && port <= End(^1));

    public bool IsFrom(IPAddress address) => Source is null || (IpRange.TryParse(Source, out var range) && range.Contains(address));

    private int? End(Index end) => int.TryParse(Ports.Split('-')[end], CultureInfo.InvariantCulture, out var port) ? port : null;
}
