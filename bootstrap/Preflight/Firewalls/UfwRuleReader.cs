using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using static Cpctl.Bootstrap.Preflight.Firewalls.FirewallRule;

namespace Cpctl.Bootstrap.Preflight.Firewalls;

/// <summary>
/// Reads ufw's stored rules. Each has a line "### tuple ### ACTION PROTOCOL PORTS DESTINATION SOURCE-PORT SOURCE [APPS] DIRECTION".
/// </summary>
internal static class UfwRuleReader
{
    /// <param name="link">The interface that has the node's address.</param>
    /// <returns>Null unless ufw is enabled.</returns>
    public static ActiveFirewall? Read(NodePaths paths, string? link)
    {
        if (!Text("etc/ufw/ufw.conf").Contains("\nENABLED=yes", StringComparison.Ordinal))
            return null;
        var stored = (
            from line in (Text("etc/ufw/user.rules") + Text("etc/ufw/user6.rules")).Split('\n')
            let words = line.Split(" comment=")[0].Split(' ')
            where words is ["###", "tuple", "###", _, _, _, _, _, _, _, ..]
            select (Action: words[3].Split('_')[0], Protocol: words[4], Ports: words[5], To: words[6], From: words[8], Way: words[^1])
        ).ToList();
        List<FirewallRule> rules =
        [
            .. from rule in stored
            let source = rule.From is "0.0.0.0/0" or "::/0" ? null : rule.From
            let namesPorts = rule.Ports != Any

            // Keep a rule that denies a port to everybody, so that cpctl leaves that port alone: `ufw allow` could replace the rule.
            where rule.Action is "allow" or "limit" || (rule.Action is "deny" or "reject" && namesPorts && source is null)
            where rule.Way == "in" || rule.Way == $"in_{link}" || (namesPorts && rule.Way.StartsWith("in_", StringComparison.Ordinal))
            from ports in rule.Ports.Split(',')
            select new FirewallRule(rule.Protocol, ports.Replace(':', '-'), source),
        ];
        if (Accepts("INPUT"))
            rules.Add(new FirewallRule(Any, Any, null));
        return new ActiveFirewall(
            "ufw",
            rules,
            (protocol, ports, source) => Command($"allow proto {protocol} from {source ?? Any} to any port {string.Join(',', ports)}"),
            AllowPods
        );

        string Text(string file) => $"\n{HostFileReader.TryRead(paths.At(file))}";

        bool Accepts(string chain) => Text("etc/default/ufw").Contains($"\nDEFAULT_{chain}_POLICY=\"ACCEPT\"", StringComparison.Ordinal);

        IEnumerable<string[]> AllowPods(IpRange range)
        {
            var pods = range.Normalised();
            if (!rules.Exists(rule => rule.IsForAllPorts && rule.IsFrom(range.Written)))
                yield return Command($"allow from {pods}");
            if (!Accepts("FORWARD") && !stored.Exists(rule => rule.Action == "route:allow" && rule.From == pods))
                yield return Command($"route allow from {pods}");
            if (!Accepts("FORWARD") && !stored.Exists(rule => rule.Action == "route:allow" && rule.To == pods))
                yield return Command($"route allow to {pods}");
        }
    }

    private static string[] Command(string rule) => $"ufw {rule} comment cpctl".Split(' ');
}
