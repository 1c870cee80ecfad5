using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Host;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;

namespace Cpctl.Workstation.Apply;

/// <summary>The joins and removals that make the cluster's nodes match the hosts in the cluster file.</summary>
/// <param name="Joins">Hosts that join, each with the members that it replaces because the machine was wiped.</param>
/// <param name="Blocked">Hosts that can't be brought into the cluster, and why.</param>
/// <param name="Unlisted">Nodes of the cluster that match no host in the file.</param>
internal sealed record NodeMembershipPlan(
    IReadOnlyList<(RemoteHost Host, IReadOnlyList<NodeInfo> Replaces)> Joins,
    IReadOnlyList<(RemoteHost Host, CpctlException Why)> Blocked,
    IReadOnlyList<NodeInfo> Unlisted
)
{
    /// <summary>Nodes not in the cluster file that are removed before hosts join: they occupy a name or block a new etcd member.</summary>
    public IReadOnlyList<NodeInfo> RemovedFirst { get; private init; } = [];

    /// <summary>Working nodes missing from the cluster file. They are removed after their replacements have joined.</summary>
    public IReadOnlyList<NodeInfo> RemovedLast { get; private init; } = [];

    /// <summary>
    /// Gives each wiped host the node name and address that it had before. They may differ from today's defaults, because an earlier cpctl
    /// named a node after the first label of the host name, and always took the address of the default route.
    /// </summary>
    public static void RecognizeWiped(IReadOnlyList<RemoteHost> hosts, IEnumerable<NodeNaming> members)
    {
        var lost = members.ExceptBy(hosts.Select(host => host.Facts?.Node?.Name), member => member.Name).ToList();
        foreach (var host in hosts.Where(host => host.Facts is { Node: null }))
        {
            string?[] names = [host.Name, host.Entry.Name ?? host.Name?.Split('.')[0]];
            if (lost.Find(member => names.Contains(member.Name, StringComparer.Ordinal) && host.Facts!.Owns(member.Ip)) is { } former)
                host.Former = former;
        }
    }

    /// <summary>Whether <see cref="RecognizeWiped"/> could give a host another name or address than its default.</summary>
    public static bool MayHaveHadAnotherNaming(RemoteHost host) =>
        host.Facts is { Node: null } facts && (host.Name?.Split('.').Length > 1 || facts["addresses"]?.Trim().Split(' ').Length > 1);

    /// <param name="mayRemove">Whether the user has allowed the removal of an unlisted member.</param>
    public static NodeMembershipPlan Of(IReadOnlyList<RemoteHost> hosts, IReadOnlyList<NodeInfo> members, Func<NodeInfo, bool> mayRemove)
    {
        var unlisted = members.Where(member => !hosts.Any(host => Is(host, member))).ToList();

        // Remove no node if a host is unidentified: an unreachable host could be any node, unless its name or address is known.
        var isCertain = hosts.All(host => host.Name is not null || members.Any(member => Is(host, member)));
        var removed = unlisted.FindAll(member => isCertain && mayRemove(member));
        var candidates = hosts.Where(host => host is { Failure: null, IsNode: false }).ToList();
        var first = removed.FindAll(member =>
            !member.IsHealthy && (member.IsControlPlane || candidates.Exists(host => host.Name == member.Name))
        );
        var staying = members.Except(first).Except(candidates.SelectMany(host => Wiped(host, members))).ToList();
        var objections = hosts.Where(host => host.Failure is null).Select(host => (Host: host, Why: Objection(host, staying))).ToList();
        return new(
            [.. objections.Where(one => one is { Why: null, Host.IsNode: false }).Select(one => (one.Host, Wiped(one.Host, members)))],
            [.. objections.Where(one => one.Why is not null).Select(one => (one.Host, one.Why!))],
            unlisted
        )
        {
            RemovedFirst = first,
            // Remove dead nodes first: their pods count against PodDisruptionBudgets, and would block draining the other nodes.
            RemovedLast = [.. removed.Except(first).OrderBy(member => member.IsReady)],
        };
    }

    /// <summary>The nodes whose role differs from the file's. Promotions come first, so that demoted nodes have a replacement.</summary>
    public static List<RemoteHost> InOtherRole(IEnumerable<RemoteHost> hosts) =>
        [.. hosts.Where(host => host.IsNode && host.Role != host.Entry.Role).OrderBy(host => host.IsControlPlane)];

    /// <summary>
    /// Whether a host is the given node. A fresh machine is not matched by name alone: a running node may have the same host name.
    /// </summary>
    private static bool Is(RemoteHost host, NodeInfo member) =>
        host.Facts switch
        {
            null => member.Name == host.Name || member.Ip == host.Ip,
            { IsBare: true } => member.Ip == host.Ip,
            _ => member.Name == host.Name,
        };

    /// <summary>
    /// Finds the nodes that a wiped host replaces. A host that is listed as a worker never replaces a healthy control-plane node, even if
    /// it reports that node's address.
    /// </summary>
    private static IReadOnlyList<NodeInfo> Wiped(RemoteHost host, IReadOnlyList<NodeInfo> members) =>
        [
            .. members.Where(member =>
                host.Facts!.IsBare && Is(host, member) && (host.IsControlPlane || member is not { IsControlPlane: true, IsHealthy: true })
            ),
        ];

    private static CpctlException? Objection(RemoteHost host, List<NodeInfo> staying)
    {
        var namesake = staying.Find(member => member.Name == host.Name);
        if (host.IsNode)
        {
            return namesake is not null
                ? null
                : new(
                    ExitCode.Refused,
                    $"the host was node {host.Name}, but the cluster no longer has this node",
                    "it was removed, or the cluster was restored without it",
                    "Run `cpctl reset` on the host, then the same command again."
                );
        }

        if (host.Facts!.IsBare && namesake is not null)
        {
            return new(
                ExitCode.Refused,
                $"the cluster has another node {host.Name}",
                $"that one has the address {namesake.Ip}",
                "Give this host another `name` in the file."
                    + (namesake.IsHealthy ? "" : " If the other machine is gone, add --prune or run `cpctl node remove`.")
            );
        }

        return
            host.IsControlPlane
            && staying.Find(member => member is { IsVoter: true, IsHealthy: false } && member.Name != host.Name) is { } lost
            ? new(
                ExitCode.Refused,
                "etcd admits no new member now",
                $"the member of {lost.Name} is not healthy",
                $"Bring {lost.Name} back, or remove it from the file and add --prune."
            )
            : null;
    }
}
