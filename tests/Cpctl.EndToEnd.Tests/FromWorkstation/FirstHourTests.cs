using System.Text.Json.Nodes;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Packages;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Workstations;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>
/// Runs the commands of the README and of docs/getting-started.md, from the package, on <see cref="FiveHosts"/>. Then it upgrades the
/// cluster to the next minor version by an edit of the file and a commit. Images are on the hosts' disks, in place of a registry.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class FirstHourTests(FreshNodes fresh)
{
    /// <summary>Writes what the cluster says of itself to a folder that <see cref="Evidence"/> keeps.</summary>
    private const string Describe = """
        export KUBECONFIG=/etc/kubernetes/admin.conf; cd /var/log/tests
        timeout 60 kubectl get nodes,pods,events -A -o wide > objects 2>&1
        timeout 60 kubectl get controlplanes,controlplanenodes,nodepools,nodes -o yaml > objects.yaml 2>&1
        timeout 60 cpctl status > status 2>&1
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    [Fact]
    public async Task Guides_OnFiveBareHosts_GiveAClusterThatAnEditUpgrades()
    {
        var releases = await UpgradeReleases.PrepareAsync(fresh.Toolchain, Log.Progress, Cancellation);
        await fresh.WithWorkstationAsync(releases.New, async workstation =>
        {
            var hosts = await Log.Progress.StepAsync("first hour: five hosts and a router", () => FiveHosts.AddAsync(workstation));
            await using var downloads = new KubeletDownloads(hosts.Workstation, [releases.Old.Kubernetes, releases.New.Kubernetes]);
            await downloads.StartAsync(hosts.All);
            var (old, next) = (releases.Old.Kubernetes.Version, releases.NewKubernetes);
            var reader = await Log.Progress.StepAsync("first hour: the package", () => ReaderAsync(workstation, hosts, old));
            try
            {
                await Log.Progress.StepAsync($"first hour: installing {old}", () => InstallAsync(reader, hosts, old));
                await Log.Progress.StepAsync($"first hour: upgrading to {next}", () => UpgradeAsync(reader, hosts, old, next));
                await Log.Progress.StepAsync("first hour: the README's commands", () => FollowTheReadmeAsync(reader, hosts.Firewalld));
                await Log.Progress.StepAsync("first hour: the hosts' own software", () => OwnSoftwareStillWorksAsync(hosts));
            }
            finally
            {
                await hosts.Firewalld.ExecAsync(["bash", "-c", Describe], cancellationToken: CancellationToken.None);
            }
        });
    }

    private static async Task InstallAsync(GuideReader reader, FiveHosts hosts, string version)
    {
        var printed = await reader.FollowAsync("getting-started.md", "Install a cluster on your machines");

        Assert.Contains("The cluster passed `cpctl verify`.", printed, StringComparison.Ordinal);
        Assert.Contains("--add-port=6443/tcp", printed, StringComparison.Ordinal);
        Assert.Contains("ufw route allow", printed, StringComparison.Ordinal);
        var image = (string?)(await hosts.Firewalld.ControlPlaneAsync())["spec"]!["images"]!["cpctl"];
        Assert.StartsWith($"{ImageNames.WithoutRegistry}:", image, StringComparison.Ordinal);
        await WorksAsync(reader, hosts, version);
    }

    private static async Task UpgradeAsync(GuideReader reader, FiveHosts hosts, string old, string next)
    {
        await reader.EditAsync($"-  version: {old}\n+  version: {next}\n");

        var printed = await reader.RunAsync("cpctl apply -f cluster.yaml");

        Assert.Contains("The upgrade is on trial", printed, StringComparison.Ordinal);
        await hosts.Firewalld.RehearsedAsync(next, "Passed");
        await new[] { hosts.Firewalld }.ServeAsync(next, old);
        await WorksAsync(reader, hosts, old);

        await reader.RunAsync("cpctl upgrade commit");

        await WorksAsync(reader, hosts, next);
        Assert.Equal(next, (string?)(await hosts.Firewalld.ControlPlaneAsync())["status"]!["version"]);
        await reader.RunAsync("cpctl status");
    }

    /// <summary>Asserts every Node's name, address and kubelet, that no check is skipped, and that VXLAN connects the subnets.</summary>
    private static async Task WorksAsync(GuideReader reader, FiveHosts hosts, string version)
    {
        var wanted = string.Join(", ", hosts.All.Select(host => $"{hosts.HostNameOf(host)} {host.Address} {version}"));
        await Eventually.HoldsAsync($"the Nodes are {wanted}", Limit, async () =>
        {
            var found = string.Join(", ", (await hosts.Firewalld.ListAsync("nodes")).Select(Summary).Order(StringComparer.Ordinal));
            return found == wanted ? null : found;
        });

        Assert.DoesNotContain("skipped", await reader.RunAsync("cpctl verify --timeout 3m"), StringComparison.Ordinal);
        foreach (var host in hosts.All)
        {
            var routes = (await host.BashAsync("ip route show proto 163")).Split('\n');
            var beyondTheRouter = hosts.All.Count(other => hosts.IsInSecondSubnet(other) != hosts.IsInSecondSubnet(host));
            Assert.Equal(beyondTheRouter, routes.Count(route => route.Contains("dev cni-cpctl", StringComparison.Ordinal)));
        }
    }

    private static string Summary(JsonNode node)
    {
        var status = node["status"]!;
        var address = status["addresses"]?.AsArray().FirstOrDefault(one => (string?)one!["type"] == "InternalIP")?["address"];
        return $"{node["metadata"]!["name"]} {address} {status["nodeInfo"]!["kubeletVersion"]}";
    }

    /// <summary>Runs what the README has beyond the guide: it undoes a deletion, and recovers a cluster that needs nothing.</summary>
    private static async Task FollowTheReadmeAsync(GuideReader reader, Node node)
    {
        await reader.RunAsync("kubectl create namespace shop && kubectl -n shop create configmap settings --from-literal=colour=blue");
        await node.BackUpNowAsync("with-shop");
        await reader.RunAsync("kubectl delete namespace shop");

        await reader.FollowTheRestAsync("../README.md", "Run");

        Assert.Contains("colour: blue", await reader.RunAsync("kubectl -n shop get configmap settings -o yaml"), StringComparison.Ordinal);
    }

    /// <summary>Asserts that Docker and ufw are still on, and that firewalld's rules decide who reaches the API.</summary>
    private static async Task OwnSoftwareStillWorksAsync(FiveHosts hosts)
    {
        await hosts.Docker.BashAsync("systemctl is-active docker && docker ps");
        Assert.StartsWith("-P FORWARD DROP", await hosts.Docker.BashAsync("iptables --list-rules FORWARD"), StringComparison.Ordinal);
        Assert.Contains("Status: active", await hosts.Ufw.BashAsync("ufw status"), StringComparison.Ordinal);

        var server = hosts.Firewalld;
        Assert.True(await ReachesAsync(hosts.Docker, server), "the open port does not answer");
        await server.BashAsync("firewall-cmd --remove-port=6443/tcp");
        await server.BashAsync(
            $"firewall-cmd --add-rich-rule='rule family=ipv4 source address={hosts.Ufw.Address} port port=6443 protocol=tcp accept'"
        );
        Assert.False(await ReachesAsync(hosts.Docker, server), "the port answers a host that the rule does not name");
        Assert.True(await ReachesAsync(hosts.Ufw, server), "the port does not answer the host that the rule names");
    }

    private static async Task<bool> ReachesAsync(Node from, Node server) =>
        (await from.BashAsync($"curl -sk -o /dev/null -m 30 https://{server.Address}:6443/livez; echo $?")).Trim() == "0";

    /// <summary>Packs the published program as the README's package, and unpacks that on the workstation.</summary>
    private async Task<GuideReader> ReaderAsync(SshWorkstation workstation, FiveHosts hosts, string version)
    {
        var folder = Directory.CreateDirectory(workstation.PathOf("package")).FullName;
        var package = await DevelopmentPackage.WithImageAsync(fresh.Toolchain.Cpctl!, folder, Log.Progress, Cancellation);
        var root = Path.Combine(folder, "root");
        (await new Command("dpkg-deb", "--extract", package, root).RunAsync(Cancellation)).EnsureSuccess();

        var standIns = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["10.0.0.1"] = hosts.Firewalld.Address,
            ["10.0.0.2"] = hosts.TwoInterfaces.Address,
            ["10.0.0.3"] = hosts.Dotted.Address,
            ["10.0.0.4"] = hosts.Docker.Address,
            ["10.0.0.254"] = hosts.VirtualAddress,
            ["v1.34.3"] = version,
        };
        var reader = new GuideReader(workstation, standIns);

        // The pages name four hosts, and the test has no terminal on which to confirm.
        reader.Additions["cpctl config init"] = $"admin@{hosts.Ufw.Address}";
        reader.Additions["cpctl undelete"] = "--yes";
        await reader.InstallAsync(Path.Combine(root, "usr/bin/cpctl"), fresh.Toolchain, spec =>
        {
            spec["version"] = version;
            spec["images"]!.AsObject().Remove("cpctl");
            spec["kubelet"]!.AsObject().Remove("registerWithTaints");
            UpgradeSteps.SetShortDrains(spec);
        });
        return reader;
    }
}
