using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Agent.Slots;

/// <summary>
/// Builds nft scripts and parses nft's listings. cpctl's nftables table uses no sets, not even anonymous ones: the nft binaries of the host
/// and of the agent's image both write the table, and the older binary may crash on sets that the newer one created.
/// </summary>
internal static partial class NftScript
{
    internal const string Table = "cpctl";

    private static string ApiServerPorts => $"{ComponentPorts.ApiServer}-{ApiServerPortSwitch.Second}";

    /// <summary>
    /// The nft script that redirects the API port to the API server's own port (slot). It replaces the whole table in one transaction, and
    /// declares it first so that deleting it can't fail. "prerouting" handles incoming connections, "output" the node's own, and "fib"
    /// excludes connections to port 6443 of other hosts, such as the load balancer. Both chains run before kube-proxy's (priority -100),
    /// and exist even when empty, because the kernel needs them to keep translating established connections.
    /// </summary>
    /// <param name="slot">The API server port for new connections; null leaves them to whatever listens on the API port itself.</param>
    /// <param name="rewritten">The API server ports that are reached by <see cref="ApiPortRewriteRules"/> instead of NAT.</param>
    internal static string Redirect(int port, int? slot, KubernetesServiceRoute? service = null, IReadOnlyList<int>? rewritten = null)
    {
        rewritten ??= [];
        var isRewritten = slot is { } current && rewritten.Contains(current);
        var redirect = $"tcp dport {port} fib daddr type local redirect to :{slot}";
        string[] translated =
            slot is null ? []
            : isRewritten ? [.. service?.ServiceRules(port) ?? []]
            : [.. service?.Rules(slot.Value) ?? [], redirect];
        string[] loopback = isRewritten ? [$"ip daddr 127.0.0.0/8 {redirect}", $"ip6 daddr ::1 {redirect}"] : [];
        return $"table inet {Table}\ndelete table inet {Table}\ntable inet {Table} {{\n"
            + Chain("prerouting", "nat hook prerouting priority -110", translated)
            + Chain("output", "nat hook output priority -110", [.. translated, .. loopback])
            + ApiPortRewriteRules.Chains(isRewritten ? slot : null, rewritten)
            + "}\n";
    }

    internal static string Chain(string name, string type, IEnumerable<string> rules) =>
        $"    chain {name} {{\n        type {type}; policy accept;\n{string.Concat(rules.Select(rule => $"        {rule}\n"))}    }}\n";

    /// <summary>
    /// The nft script that exempts the loopback addresses from the redirect. An API server that listens directly on <paramref name="port"/>
    /// connects to itself over loopback, and never becomes ready if that connection is redirected to another server.
    /// </summary>
    internal static string SpareLoopback(int port) =>
        $"""
            insert rule inet {Table} output ip daddr 127.0.0.1 tcp dport {port} accept
            insert rule inet {Table} output ip6 daddr ::1 tcp dport {port} accept

            """;

    /// <summary>
    /// The nft script that drops the TCP resets that refuse remote connections to an API server port without a listener. It recognizes them
    /// by their sequence number 0 (RFC 9293, 3.10.7.1). The rule lasts until the table is rewritten.
    /// </summary>
    internal static string DropRefusals =>
        $$"""
            table inet {{Table}} {
                chain refusals {
                    type filter hook output priority 0; policy accept;
                    oifname != "lo" tcp sport {{ApiServerPorts}} tcp flags & rst == rst tcp sequence 0 drop
                }
            }

            """;

    /// <summary>
    /// Parses an nft listing for the API server port (slot) to which <paramref name="port"/> is redirected. Null unless two rules agree on
    /// it: those of prerouting and output, or with <see cref="ApiPortRewriteRules"/> those of the two loopback addresses.
    /// </summary>
    internal static int? ReadSlot(string listing, int port)
    {
        var targets = Rule()
            .Matches(listing)
            .Where(match => Number(match.Groups["port"]) == port)
            .Select(match => Number(match.Groups["slot"]))
            .ToList();
        return targets.Count == 2 && targets[0] == targets[1] ? targets[0] : null;
    }

    private static int Number(Group group) => int.Parse(group.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);

    [GeneratedRegex(
        @"tcp dport (?<port>\d{1,5}) fib daddr type \w+ redirect to :(?<slot>\d{1,5})",
        RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Rule();
}
