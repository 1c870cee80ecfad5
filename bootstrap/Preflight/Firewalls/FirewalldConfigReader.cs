using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal.Host;
using static Cpctl.Bootstrap.Preflight.Firewalls.FirewallRule;

namespace Cpctl.Bootstrap.Preflight.Firewalls;

/// <summary>Reads the running configuration of firewalld.</summary>
internal static partial class FirewalldConfigReader
{
    private const string Program = "firewall-cmd";

    /// <summary>The firewalld policy that allows forwarding to pods. A zone can't do that: it matches only a packet's source.</summary>
    private const string Policy = "cpctl-pods";

    /// <summary>The ports that firewalld's predefined Kubernetes services open.</summary>
    private static readonly Dictionary<string, string[]> Services = new(StringComparer.Ordinal)
    {
        ["kube-apiserver"] = ["6443"],
        ["etcd-client"] = ["2379"],
        ["etcd-server"] = ["2380"],
        ["kubelet"] = ["10250"],
        ["kubelet-worker"] = ["10250"],
        ["kube-control-plane"] = ["6443", "2379-2380", "10250"],
        ["kube-control-plane-secure"] = ["6443", "2379-2380", "10250"],
        ["kube-worker"] = ["10250"],
    };

    /// <param name="link">The interface that has the node's address.</param>
    /// <returns>Null unless firewalld runs.</returns>
    public static async Task<ActiveFirewall?> ReadAsync(IHost host, string? link, CancellationToken cancellationToken)
    {
        if (host.FindProgram(Program) is not { } program || await AskAsync("--get-default-zone") is not { } fallback)
            return null;
        var zones = (await AskAsync("--list-all-zones") ?? "").Split("\n\n", StringSplitOptions.TrimEntries);
        var own = Name(Array.Find(zones, zone => Field(zone, "interfaces").Any(name => name == link)) ?? fallback);
        var policy = await AskAsync($"--info-policy={Policy}");
        var isOpen = zones.Any(zone => Name(zone) == own && Accepts(zone));
        List<FirewallRule> rules = [.. zones.SelectMany(zone => Rules(zone, Name(zone) == own))];
        return new ActiveFirewall("firewalld", rules, AllowPorts, AllowPods)
        {
            Reload =
            [
                [Program, "--reload"],
            ],
        };

        Task<string?> AskAsync(string question) => host.OutputAsync(program, [question], cancellationToken);

        string[] AllowPorts(string protocol, IReadOnlyList<int> ports, string? source) =>
            Command([
                $"--zone={own}",
                .. ports.Select(port =>
                    source is null ? $"--add-port={port}/{protocol}" : Accept("source", source, $"port port={port} protocol={protocol} ")
                ),
            ]);

        IEnumerable<string[]> AllowPods(IpRange range)
        {
            var pods = range.Normalised();
            if (!rules.Exists(rule => rule.IsForAllPorts && rule.IsFrom(range.Written)))
                yield return Command("--zone=trusted", $"--add-source={pods}");
            if (isOpen || policy?.Contains($"\"{pods}\"", StringComparison.Ordinal) == true)
                yield break;
            if (policy is null)
            {
                yield return Command($"--new-policy={Policy}");
                yield return Command($"--policy={Policy}", "--add-ingress-zone=ANY");
                yield return Command($"--policy={Policy}", "--add-egress-zone=ANY");
            }

            yield return Command($"--policy={Policy}", Accept("destination", pods, ""));
        }
    }

    /// <summary>
    /// Parses a zone's rules. In the zone of an interface without the node's address, only rules that name ports count: they show that the
    /// administrator has restricted those ports to that interface.
    /// </summary>
    private static IEnumerable<FirewallRule> Rules(string zone, bool isOwn)
    {
        string?[] sources = isOwn ? [null] : [.. Field(zone, "sources")];
        if (sources.Length == 0 && Field(zone, "interfaces").Length == 0)
            return [];
        return
        [
            .. Field(zone, "ports").Select(port => port.Split('/')).Select(port => new FirewallRule(port[^1], port[0], null)),
            .. Field(zone, "services").SelectMany(Service),
            .. from source in sources where Accepts(zone) select new FirewallRule(Any, Any, source),
            .. RichRule().Matches(zone).SelectMany(Rich),
        ];
    }

    private static IEnumerable<FirewallRule> Rich(Match rule) =>
        rule.Groups["service"].Success ? Service(rule.Groups["service"].Value)
        : rule.Groups["port"].Success ? [new(rule.Groups["protocol"].Value, rule.Groups["port"].Value, null)]
        : rule.Groups["source"].Success ? [new(Any, Any, rule.Groups["source"].Value)]
        : [];

    private static IEnumerable<FirewallRule> Service(string name) =>
        (Services.GetValueOrDefault(name) ?? []).Select(ports => new FirewallRule("tcp", ports, null));

    private static string Name(string zone) => zone.Split('\n')[0].Split(' ')[0];

    private static bool Accepts(string zone) => Field(zone, "target") is ["ACCEPT"];

    private static string[] Field(string zone, string name) =>
        zone.Split($"\n  {name}:") is [_, var rest] ? rest.Split('\n')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries) : [];

    private static string[] Command(params string[] arguments) => [Program, "--permanent", .. arguments];

    private static string Accept(string end, string range, string ports) =>
        $"--add-rich-rule=rule family=ipv{(range.Contains(':', StringComparison.Ordinal) ? 6 : 4)} {end} address={range} {ports}accept";

    [GeneratedRegex(
        """\trule .*?(source \w+="(?<source>[^"]+)" )?(destination \S+ )?"""
            + """(service name="(?<service>[^"]+)" |port port="(?<port>[^"]+)" protocol="(?<protocol>\w+)" )?(log .*|audit .*)?accept""",
        RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex RichRule();
}
