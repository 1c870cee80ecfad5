using System.Net;
using System.Net.Sockets;
using Cpctl.Agent.Nftables;
using Cpctl.Agent.Platform;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Agent.PodNetwork;

/// <summary>Installs and removes a node's part of the pod network: routes, firewall rules and CNI configuration. Safe to repeat.</summary>
public sealed class PodNetworkSetup(NodePaths paths, ICri cri, TimeProvider time)
{
    private const string Table = "cpctl-pods";
    private const string Comment = $"comment \"{Table}\"";

    /// <summary>The grace period for stopping a container, the same as Kubernetes' default.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private readonly string _file = CniConfiguration.FilePath(paths);

    /// <summary>The directory in which host-local keeps a file for each pod address. It is made first and removed last.</summary>
    private readonly string _addresses = Path.Combine(paths.CniDataDirectory, CniConfiguration.Network);
    private string? _rules;

    internal NftCli Nft { get; init; } = new(["nft"], time);

    internal IPodRoutes Routes { get; init; } = new PodRoutes();

    internal bool IsInstalled => Directory.Exists(_addresses) || File.Exists(_file);

    private IEnumerable<string> PodFiles =>
        (Directory.Exists(_addresses) ? Directory.GetFiles(_addresses) : []).Where(file =>
            IPAddress.TryParse(Path.GetFileName(file), out _)
        );

    /// <summary>Removes the network from a node whose pods have stopped. Does nothing if the node never had it.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        if (!IsInstalled)
            return;

        AgentHost.Current.ChangePodRoutes(Routes.Remove);
        await Nft.DeleteAsync(Table, cancellationToken);
        foreach (var chain in new[] { "ip filter FORWARD", "ip6 filter FORWARD" })
        {
            var deletions =
                from line in (await Nft.ListChainAsync(chain, cancellationToken)).Split('\n')
                where line.Contains(Comment, StringComparison.Ordinal)
                select $"delete rule {chain} {line.Split('#')[^1]}";
            await Nft.ChangeChainAsync(chain, deletions, cancellationToken);
        }

        if (File.Exists(_file))
            AtomicFile.Delete(_file);
        if (Directory.Exists(_addresses))
            Directory.Delete(_addresses, recursive: true);
    }

    /// <summary>
    /// Stops the pods that use cpctl's pod network, and removes the network. The kubelet restarts them once a network is configured again.
    /// Left running, they would be cut off but look healthy, and another CNI plugin would not remove the rules of their host ports.
    /// </summary>
    internal async Task StopPodsAndRemoveAsync(CancellationToken cancellationToken)
    {
        AtomicFile.Write(_file, CniConfiguration.Closed, FileModes.Public);
        var sandboxes = from file in PodFiles from id in File.ReadLines(file).Take(1) where id.Length > 0 select id;
        await Task.WhenAll(sandboxes.ToHashSet(StringComparer.Ordinal).Select(id => StopPodAsync(id, cancellationToken)));
        await RemoveAsync(cancellationToken);
    }

    internal async Task ApplyAsync(PodNetworkPlan plan, CancellationToken cancellationToken)
    {
        // Stop the pods if a removal was interrupted, or if the Node was recreated with other subnets, which leaves them unreachable.
        var installed = File.Exists(_file) ? await File.ReadAllTextAsync(_file, cancellationToken) : "";
        if (installed == CniConfiguration.Closed || IsForOtherSubnets(installed, plan))
            await StopPodsAndRemoveAsync(cancellationToken);

        DirectoryCreator.Ensure(_addresses);
        AgentHost.Current.ChangePodRoutes(() => Routes.Apply(plan));

        // Check for the nftables rules each time, because a firewall reload may flush them.
        var rules = Masquerading(plan);
        if (rules != _rules || (await Nft.ListAsync(Table, cancellationToken))?.Contains("masquerade", StringComparison.Ordinal) != true)
            await Nft.ApplyAsync(rules, cancellationToken);
        _rules = rules;

        // Write the CNI configuration after the routes, because the Node becomes Ready as soon as that file exists.
        AtomicFile.Write(_file, CniConfiguration.Render(plan, paths.OnNode(paths.CniDataDirectory)), FileModes.Public);
        foreach (var pods in plan.ClusterSubnets)
            await AllowForwardingAsync(pods, cancellationToken);
        foreach (var pods in plan.OwnSubnets)
            RequireForwarding(pods);
    }

    /// <summary>The ptp plugin switches forwarding on for each new pod, but a reload of the host's sysctls may switch it off.</summary>
    private void RequireForwarding(IPNetwork pods)
    {
        var name = FamilyOf(pods) == "ip" ? "net.ipv4.ip_forward" : "net.ipv6.conf.all.forwarding";
        if (HostFileReader.TryRead(paths.At($"proc/sys/{name.Replace('.', '/')}")) == "0" && PodFiles.Any())
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the node's pods are cut off",
                $"{name} is 0",
                $"Run `sysctl {name}=1` there, and correct what has set it, such as /etc/sysctl.conf."
            );
        }
    }

    /// <summary>
    /// Exempts pods from the DROP policy that Docker sets on iptables' FORWARD chain; no other table can override that policy. The rules
    /// are appended, so DOCKER-USER's rules still apply. They use only expressions that iptables can read.
    /// </summary>
    private async Task AllowForwardingAsync(IPNetwork pods, CancellationToken cancellationToken)
    {
        var (ip, chain) = (FamilyOf(pods), $"{FamilyOf(pods)} filter FORWARD");
        var listing = await Nft.ListChainAsync(chain, cancellationToken);
        if (listing.Contains("policy drop", StringComparison.Ordinal) && !listing.Contains(Comment, StringComparison.Ordinal))
            await Nft.ChangeChainAsync(chain, [Accept("saddr"), Accept("daddr")], cancellationToken);

        string Accept(string address) => $"add rule {chain} {ip} {address} {pods} counter accept {Comment}";
    }

    private static string FamilyOf(IPNetwork subnet) => subnet.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? "ip" : "ip6";

    /// <summary>Whether a CNI configuration names subnets other than the plan's. False if merely damaged, so pods keep running.</summary>
    private static bool IsForOtherSubnets(string configuration, PodNetworkPlan plan) =>
        configuration.Contains("\"routes\"", StringComparison.Ordinal)
        && plan.OwnSubnets.Any(subnet => !configuration.Contains($"\"{subnet}\"", StringComparison.Ordinal));

    /// <summary>
    /// The nft script that masquerades packets that leave the pod network. The CNI plugin's ipMasq option is not used, because it would
    /// also masquerade pod traffic between nodes. The chain runs after those of kube-proxy and portmap (priority 100).
    /// </summary>
    private static string Masquerading(PodNetworkPlan plan)
    {
        var rules =
            from own in plan.OwnSubnets
            join all in plan.ClusterSubnets on own.BaseAddress.AddressFamily equals all.BaseAddress.AddressFamily
            select $"{FamilyOf(own)} saddr {own} {FamilyOf(own)} daddr != {all} masquerade fully-random";
        return $$"""
            table inet {{Table}}
            delete table inet {{Table}}
            table inet {{Table}} {
                chain postrouting {
                    type nat hook postrouting priority 110; policy accept;
                    {{string.Join('\n', rules)}}
                }
            }

            """;
    }

    /// <summary>Stops a pod and removes its sandbox, because containerd can't remove it later while no network is configured.</summary>
    private async Task StopPodAsync(string sandbox, CancellationToken cancellationToken)
    {
        var containers = await cri.ListContainersAsync(sandbox, null, cancellationToken);
        await Task.WhenAll(
            containers.Where(one => one.SandboxId == sandbox).Select(one => cri.StopContainerAsync(one.Id, Grace, cancellationToken))
        );
        await cri.StopSandboxAsync(sandbox, cancellationToken);
        await cri.RemoveSandboxAsync(sandbox, cancellationToken);
    }
}
