using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.NodeObjects;

/// <summary>Describes the progress of drains and reboots, for conditions and commands. Pure.</summary>
public static class DrainProgress
{
    /// <summary>The message that explains why a control-plane node must wait until the cpctl operator approves its reboot.</summary>
    public const string Gate =
        "control-plane nodes go one at a time, and only while etcd keeps its quorum without them (see `cpctl status`)";

    /// <summary>Describes the progress of the node's drain or pending reboot; null when it has neither.</summary>
    public static string? Of(ControlPlaneNode node)
    {
        var name = node.Metadata.Name;
        return node.Spec switch
        {
            { Drain: { State: NodeDrain.Blocked } drain } => $"{name} can't be drained for {drain.Reason}: "
                + $"{drain.Message} (make room for these pods, or set spec.drain.afterTimeout of a NodePool to Proceed)",
            { Drain: { State: NodeDrain.Evicting } drain } =>
                $"{name} is being drained for {drain.Reason}{(drain.Message is null ? "" : ": ")}{drain.Message}",
            { Drain: { } drain, Reboot: null } => $"{name} is drained for {drain.Reason}",
            { Reboot: null } => null,
            { Drain: null } => $"{name} waits for its turn to reboot",
            { Role: NodeRoles.ControlPlane } spec when spec.AllowedRestart != spec.Reboot.Id => $"{name} waits to reboot: {Gate}",
            _ => $"{name} is rebooting",
        };
    }

    /// <summary>Describes the blocked drains, which need a user's action; null when there is none.</summary>
    public static string? Blocked(IEnumerable<ControlPlaneNode> nodes) =>
        string.Join("; ", nodes.Where(node => node.Spec.Drain?.State == NodeDrain.Blocked).Select(Of)) is { Length: > 0 } text
            ? text
            : null;
}
