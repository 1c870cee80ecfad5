using System.Net;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Firewalls;

/// <summary>Traffic of the cluster that a firewall blocks, and the commands that allow it.</summary>
internal sealed record FirewallChange(Finding Finding, IReadOnlyList<string[]> Commands)
{
    private static readonly string[] PrivateRanges = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"];

    /// <summary>Reads the machine's firewalls, which only root can do, and plans their changes.</summary>
    public static async Task<IReadOnlyList<FirewallChange>> FindAsync(PreflightInput subject, IHost host, CancellationToken token)
    {
        if (!host.IsRoot || !IPAddress.TryParse(subject.NodeIp, out var node))
            return [];
        var link = host.Links.FirstOrDefault(candidate => candidate.Addresses.Any(own => own.Address.Equals(node)))?.Name;
        ActiveFirewall?[] firewalls = [await FirewalldConfigReader.ReadAsync(host, link, token), UfwRuleReader.Read(subject.Paths, link)];
        return [.. firewalls.OfType<ActiveFirewall>().SelectMany(firewall => Plan(firewall, subject, node))];
    }

    /// <summary>Formats a command for a shell.</summary>
    public static string Text(string[] command) =>
        string.Join(' ', command.Select(word => word.Contains(' ', StringComparison.Ordinal) ? $"'{word}'" : word));

    private static IEnumerable<FirewallChange> Plan(ActiveFirewall firewall, PreflightInput subject, IPAddress node)
    {
        var pods = (subject.PodSubnet ?? "").Split(',').Select(Range).OfType<IpRange>().ToList();
        var tcp = Closed(
            "tcp",
            from port in ComponentPorts.All
            where port.Reach != PortExposure.Node && (port.IsOnWorkers || !subject.IsWorker)
            where port.Number is not (ComponentPorts.TemporaryEtcdClients or ComponentPorts.TemporaryEtcdPeers)
            select port.Number
        );
        var udp = Closed("udp", subject.IsWorker ? [ComponentPorts.ServerAnnouncements] : []);

        // Look for sources that may reach every port. If they are the other nodes, opening ports to everybody would weaken the firewall.
        var trusted = firewall.Rules.FirstOrDefault(rule =>
            rule is { IsForAllPorts: true, Source: not null } && !rule.IsFrom(node) && !pods.Exists(range => rule.IsFrom(range.Written))
        );
        var unless = trusted is null ? null : $"Unless its rules for sources such as {trusted.Source} cover all other nodes";
        var network = Array.Find(PrivateRanges, range => Range(range)!.Contains(node));
        if (tcp.Length > 0)
            yield return Change($"{string.Join(", ", tcp)} (TCP)", AllowTcp(), unless);
        if (udp.Length > 0)
            yield return Change($"{string.Join(", ", udp)} (UDP)", [firewall.AllowPorts("udp", udp, null)], unless);

        // VXLAN has no authentication: whoever reaches its port can send packets as a pod. It is never opened to everybody.
        if (Closed("udp", subject.HasVxlan ? [ComponentPorts.Vxlan] : []) is [var vxlan])
        {
            yield return Change(
                $"{vxlan} (UDP), for the pod network",
                [firewall.AllowPorts("udp", [vxlan], network ?? "ADDRESS")],
                network is null ? "For the ADDRESS of each other node" : unless
            );
        }

        if (pods.SelectMany(firewall.AllowPods).DistinctBy(Text, StringComparer.Ordinal).ToList() is { Count: > 0 } commands)
            yield return Change($"the traffic of pods ({subject.PodSubnet})", commands, condition: null);

        // The addresses of future members are unknown. So etcd is opened to all private ranges, or on a public address to everybody.
        IEnumerable<string[]> AllowTcp()
        {
            var etcd = Array.FindAll(tcp, port => network is not null && port is ComponentPorts.EtcdClients or ComponentPorts.EtcdPeers);
            if (etcd.Length < tcp.Length)
                yield return firewall.AllowPorts("tcp", [.. tcp.Except(etcd)], null);

            // The node's own range comes first: after an interruption, any rule that names the ports passes the check.
            var ranges = PrivateRanges.Where(one => etcd.Length > 0 && Range(one)!.Written.AddressFamily == node.AddressFamily);
            foreach (var range in ranges.OrderByDescending(one => one == network))
                yield return firewall.AllowPorts("tcp", etcd, range);
        }

        int[] Closed(string protocol, IEnumerable<int> ports) =>
            [.. ports.Where(port => !firewall.Rules.Any(rule => rule.Covers(protocol, port, node))).Order()];

        // If the remedy has a condition that only the administrator can judge, mark it as manual, so that --fix does not apply it.
        FirewallChange Change(string what, IEnumerable<string[]> steps, string? condition)
        {
            List<string[]> all = [.. steps, .. firewall.Reload];
            var remedy = $"{(condition is null ? "Run" : $"{condition}, run")}: {string.Join(" && ", all.Select(Text))}";
            var finding = Finding.Warning($"{firewall.Name} is active and does not allow {what}", remedy);
            return new FirewallChange(finding with { IsManual = condition is not null }, all);
        }
    }

    private static IpRange? Range(string text) => IpRange.TryParse(text.Trim(), out var range) ? range : null;
}
