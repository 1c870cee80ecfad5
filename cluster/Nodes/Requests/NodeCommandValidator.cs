using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Observation;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Cluster.Nodes.Requests;

/// <summary>
/// Checks that a command such as <c>cpctl node remove</c> names an existing node and keeps etcd's quorum, before anything is written.
/// The operator checks again against etcd itself. Pure.
/// </summary>
internal static class NodeCommandValidator
{
    /// <summary>The hint that a command prints when it stops waiting.</summary>
    internal const string ContinuesAlone = "The operator continues without this command; `cpctl status` shows the progress.";

    /// <summary>Checks that the node may be removed, and returns it. A worker may always be removed.</summary>
    /// <exception cref="CpctlException">
    /// Exit code 2: no such node. Exit code 3: etcd would lose its quorum, or this is the last control-plane node.
    /// </exception>
    internal static ControlPlaneNode ToRemove(
        string name,
        IReadOnlyCollection<ControlPlaneNode> nodes,
        IReadOnlyCollection<EtcdMemberStatus> members
    )
    {
        if (nodes.FirstOrDefault(other => other.Metadata.Name == name && other.Spec.Role == NodeRoles.Worker) is { } worker)
            return worker;
        var node = Find(name, nodes);
        var rest = members.Where(member => !member.IsLearner && member.Name != name).ToList();
        var healthy = rest.Count(member => member.Healthy);
        if (!nodes.Any(other => other.Metadata.Name != name && other.Spec is { Role: NodeRoles.ControlPlane, Leave: not true }))
        {
            throw Refused(
                $"{name} can't be removed",
                "it is the last control-plane node, and the cluster would end",
                "To end the cluster, run `cpctl reset -f FILE`, or `cpctl reset` on the node."
            );
        }
        return rest.Count > 0 && healthy >= ClusterView.QuorumOf(rest.Count)
            ? node
            : throw Refused(
                $"{name} can't be removed now",
                $"only {healthy} of the other {rest.Count} etcd members are healthy: without {name} the cluster would lose its quorum",
                "Repair the unhealthy members first; `cpctl status` lists them."
            );
    }

    /// <exception cref="CpctlException">
    /// Exit code 2: a node does not exist. Exit code 3: the replacement is itself leaving, or the old node may not be removed.
    /// </exception>
    internal static void ToReplace(
        string old,
        string next,
        IReadOnlyCollection<ControlPlaneNode> nodes,
        IReadOnlyCollection<EtcdMemberStatus> members
    )
    {
        if (old == next)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{old} can't replace itself",
                "both names are the same",
                "Join the new machine under another name, then use that name."
            );
        }
        var leaving = Find(old, nodes);
        if (Find(next, nodes) is { Spec: { Leave: true } or { ReplacedBy: not null } })
            throw Refused($"{next} can't replace {old}", $"{next} is leaving the cluster itself", "Choose a node that stays.");
        if (members.Any(member => member.Name == old && member.Healthy))
            return;
        ToRemove(leaving.Metadata.Name!, nodes, members);
    }

    /// <exception cref="CpctlException">Exit code 2: no such node or component.</exception>
    internal static ControlPlaneNode ToRestart(string name, string? component, IReadOnlyCollection<ControlPlaneNode> nodes) =>
        component is null || StaticPod.RestartOrder.Contains(component, StringComparer.Ordinal)
            ? Find(name, nodes)
            : throw new CpctlException(
                ExitCode.BadInput,
                $"there is no component {component}",
                $"components are {string.Join(", ", StaticPod.RestartOrder)}",
                "Specify one of them, or omit the component to restart all."
            );

    /// <returns>A warning about rebooting this node; null if there is none.</returns>
    /// <exception cref="CpctlException">Exit code 3: the API can't reboot this machine, or etcd would lose its quorum.</exception>
    internal static string? ToReboot(ControlPlaneNode node, ControlPlane cluster)
    {
        var name = node.Metadata.Name;
        if (node.Spec.Leave == true)
            throw Refused($"{name} can't be rebooted", "it is leaving the cluster", "Reboot it by other means.");

        if (node.Status?.Machine is null or { Phase: MachinePhases.Unavailable })
        {
            var why = node.Status?.Machine?.Message ?? "its agent has not reported on its machine";
            throw Refused($"{name} can't be rebooted", why, "Drain it with kubectl, and reboot it by other means.");
        }

        var voters = (cluster.Status?.Etcd?.Members ?? []).Where(member => !member.IsLearner).ToList();
        if (!voters.Exists(member => member.Name == name && member.Healthy))
            return null;

        if (voters.Find(member => !member.Healthy) is { } unhealthy)
            return $"{name} reboots only when the etcd member of {unhealthy.Name} is healthy again";

        return voters.Count > 2 ? null
            : voters.Count == 1 || cluster.Spec.Rollout.AllowOutage ? $"the API is down while {name} reboots"
            : throw Refused(
                $"{name} can't be rebooted without an outage",
                "etcd has two members, and needs both for its quorum",
                "Join a third control-plane node, or set spec.rollout.allowOutage."
            );
    }

    private static ControlPlaneNode Find(string name, IReadOnlyCollection<ControlPlaneNode> nodes) =>
        nodes.FirstOrDefault(node => node.Metadata.Name == name && node.Spec.Role == NodeRoles.ControlPlane)
        ?? throw new CpctlException(
            ExitCode.BadInput,
            $"there is no control-plane node {name}",
            $"control-plane nodes are {string.Join(", ", ControlPlaneNames(nodes))}",
            "`cpctl status` shows all nodes."
        );

    private static IEnumerable<string?> ControlPlaneNames(IEnumerable<ControlPlaneNode> nodes) =>
        nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane).Select(node => node.Metadata.Name).Order(StringComparer.Ordinal);

    internal static CpctlException Refused(string what, string why, string remedy) => new(ExitCode.Refused, what, why, remedy);
}
