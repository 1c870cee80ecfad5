using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary><c>cpctl apply</c> on machines whose firewalld and ufw, from Debian, allow only ssh.</summary>
[Collection(HostNetworkingNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class FirewallTests(FreshNodes fresh)
{
    private const string Install =
        "set -e; apt-get -qq update; "
        + "DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io";

    /// <summary>A container can't set ufw's sysctls.</summary>
    private const string EnableUfw =
        "sed -i 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=.*/IPT_SYSCTL=/' /etc/default/ufw; "
        + "ufw logging off; ufw allow 22/tcp; ufw --force enable";

    [Fact]
    [Trait("Category", "Full")]
    public Task Apply_FirewalldAndUfw_AreOpenedForTheClusterAndStillLimit6443() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var cp1 = await workstation.AddAsync("cp1", isBare: true, Cancellation);
            var w1 = await workstation.AddAsync("w1", isBare: true, Cancellation);
            await cp1.BashAsync($"systemctl mask polkit; {Install} firewalld; systemctl enable --now firewalld; firewall-cmd --state");
            await w1.BashAsync($"{Install} ufw; {EnableUfw}");
            await workstation.WriteAsync([cp1, w1], (_, hosts) => hosts["images"] = new JsonArray(fresh.Toolchain.CpctlImage!.Path));

            (await workstation.ApplyAsync()).Says(0, "--add-port=6443/tcp", "ufw route allow", "The cluster passed `cpctl verify`.");
            Assert.Equal("ok", await AskAsync(w1, cp1));

            await cp1.BashAsync("firewall-cmd --remove-port=6443/tcp");
            Assert.Equal("closed", await AskAsync(w1, cp1));

            await cp1.BashAsync(
                $"firewall-cmd --add-rich-rule='rule family=ipv4 source address={w1.Address} port port=6443 protocol=tcp accept'"
            );
            Assert.Equal("ok", await AskAsync(w1, cp1));

            // On nodes, a further run opens only what no rule names.
            await w1.BashAsync("ufw delete allow proto tcp from any to any port 10250 comment cpctl");
            (await workstation.ApplyAsync()).Says(0, "ufw allow proto tcp from any to any port 10250");
            Assert.DoesNotContain("6443", await cp1.BashAsync("firewall-cmd --list-ports"), StringComparison.Ordinal);
        });

    private static async Task<string> AskAsync(Node from, Node server) =>
        (await from.BashAsync($"curl -sk -o /dev/null -m 30 https://{server.Address}:6443/livez && echo ok || echo closed")).Trim();
}
