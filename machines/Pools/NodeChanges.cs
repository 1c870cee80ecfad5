using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Decides the operator's next changes to ControlPlaneNodes: pool settings (after a drain where needed) and reboots. At most one change per
/// node. Pure.
/// </summary>
internal static class NodeChanges
{
    public static IReadOnlyList<NodeChange> Next(
        IReadOnlyList<PoolView> pools,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<KubeNode> kubeNodes,
        DateTimeOffset now
    )
    {
        var changes = nodes.Select(node => RebootPlan.Next(node, now)).OfType<NodeChange>().ToList();
        var drains = nodes
            .Where(node => node.Spec.Reboot is not null)
            .ToDictionary(node => node.Metadata.Name!, _ => DrainPlan.ForReboot, StringComparer.Ordinal);
        foreach (var pool in pools)
        {
            foreach (var (change, kubelet) in Turns(pool))
            {
                var name = change.Node.Metadata.Name!;
                var reason = DrainPlan.ForKubelet(
                    pool.Pool.Spec.Drain,
                    kubeNodes.FirstOrDefault(node => node.Metadata.Name == name),
                    kubelet
                );
                if (reason is not null)
                    drains.TryAdd(name, reason);
                if (reason is null || change.Node.Spec is { Drain.State: NodeDrain.Done, Reboot: null })
                    changes.Add(change);
            }
        }

        changes.AddRange(nodes.Where(HasFormerSettings).Select(node => new NodeChange.GiveKubelet(node, null)));
        changes.AddRange(
            DrainPlan.Next(
                nodes,
                drains,
                name => pools.FirstOrDefault(pool => pool.Pool.Metadata.Name == name)?.Pool.Spec.MaxUnavailable ?? 1,
                now
            )
        );
        return [.. changes.DistinctBy(change => change.Node.Metadata.Name, StringComparer.Ordinal)];
    }

    /// <summary>
    /// Whether the node has left its pool and must drop its kubelet settings at once. A kubelet from an image waits for its turn.
    /// </summary>
    private static bool HasFormerSettings(ControlPlaneNode node) =>
        node.Spec is { Pool: null, PoolKubelet: { } given } && PoolKubelet.Read(given)?.Program is null;

    /// <summary>The changes that are due in a pool, each with the kubelet version that it installs, if any.</summary>
    private static IEnumerable<(NodeChange Change, ReleaseVersion? Kubelet)> Turns(PoolView pool)
    {
        var package = ReleaseVersion.TryParse(pool.Machine.Configuration.KubeletPackage);
        foreach (var node in pool.Nodes)
        {
            if (IsTurnOf(node, pool.MachineStep))
                yield return (new NodeChange.GiveMachine(node, pool.Machine), package);
            else if (pool.Machine.NeedsSealing(node))
                yield return (new NodeChange.GiveMachine(node, pool.Machine), null);
            else if (IsTurnOf(node, pool.Step) && (!pool.AreMachinesChanging || IsCorrection(node)))
                yield return (new NodeChange.GiveKubelet(node, pool.Kubelet), PoolKubelet.Read(pool.Kubelet)?.Program?.Version);
        }
    }

    /// <summary>
    /// Whether the node's kubelet does not run its assigned settings yet. Those settings may be blocking a machine configuration change.
    /// </summary>
    private static bool IsCorrection(ControlPlaneNode node) => PoolKubelet.IdOf(node.Spec.PoolKubelet) != node.Status?.PoolKubeletId;

    private static bool IsTurnOf(ControlPlaneNode node, PoolStep step) =>
        step is PoolStep.Give give && give.Nodes.Contains(node.Metadata.Name, StringComparer.Ordinal);
}

/// <summary>One change of a node's spec.</summary>
/// <param name="Node">The node as observed when the change was decided.</param>
/// <param name="Text">Describes the change for the log.</param>
internal abstract record NodeChange(ControlPlaneNode Node, string Text)
{
    public JsonObject Patch(Guid clusterId) =>
        this switch
        {
            GiveKubelet give => NodePatch.Of("poolKubelet", give.Settings, ApiJson.Default.String),
            GiveMachine { Machine: var machine } => NodePatch.Of(
                "poolMachine",
                machine.Configuration.Assign(Node, machine.Secrets, clusterId),
                ApiJson.Default.MachineAssignment
            ),
            Reboot reboot => NodePatch.Of("reboot", reboot.Request, ApiJson.Default.RebootRequest),
            _ => NodePatch.Of("drain", (this as BeginDrain)?.Drain, ApiJson.Default.NodeDrain),
        };

    internal sealed record GiveKubelet(ControlPlaneNode Node, string? Settings) : NodeChange(Node, "gets other kubelet settings");

    internal sealed record GiveMachine(ControlPlaneNode Node, PoolMachine Machine)
        : NodeChange(Node, $"gets machine configuration {Machine.Configuration.Id}");

    internal sealed record Reboot(ControlPlaneNode Node, RebootRequest? Request)
        : NodeChange(Node, Request is null ? "needs no further reboot" : "needs a reboot");

    internal sealed record BeginDrain(ControlPlaneNode Node, NodeDrain Drain) : NodeChange(Node, $"is cordoned for {Drain.Reason}");

    internal sealed record EndDrain(ControlPlaneNode Node) : NodeChange(Node, "is uncordoned");
}
