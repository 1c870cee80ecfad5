using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Decides the operator's next changes to ControlPlaneNodes: pool settings (after a drain where needed), workers' settings and reboots. At
/// most one change per node. Pure.
/// </summary>
internal static class NodeChangePlanner
{
    public static IReadOnlyList<NodeChange> Next(
        ControlPlane cluster,
        IReadOnlyList<PoolRollouts> pools,
        WorkerSettingsRollout workers,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<KubeNode> kubeNodes,
        DateTimeOffset now
    )
    {
        var changes = nodes.Select(node => NodeRebootPlanner.Next(node, now)).OfType<NodeChange>().ToList();
        var drains = nodes
            .Where(node => node.Spec.Reboot is not null)
            .ToDictionary(node => node.Metadata.Name!, _ => DrainPlan.ForReboot, StringComparer.Ordinal);
        foreach (var pool in pools)
        {
            foreach (var name in pool.Updates.Drained)
                drains.TryAdd(name, NodeDrain.ForUpdates);
            foreach (var node in pool.Nodes.Where(node => IsTurnOf(node, pool.Updates.Step)))
            {
                drains.TryAdd(node.Metadata.Name!, NodeDrain.ForUpdates);
                if (node.Spec is { Drain.State: NodeDrain.Done, Reboot: null })
                    changes.Add(new NodeChange.SetMachine(node, pool.Machine.WithUpdateOf(node)));
            }

            foreach (var (change, kubelet) in Turns(pool))
            {
                var name = change.Node.Metadata.Name!;
                var reason =
                    kubelet is null && change is NodeChange.SetKubelet && PoolRollouts.RunsImage(change.Node)
                        ? DrainPlan.ForOwnKubelet(pool.Pool.Spec.Drain)
                        : DrainPlan.ForKubelet(pool.Pool.Spec.Drain, kubeNodes.FirstOrDefault(node => node.Metadata.Name == name), kubelet);
                if (reason is not null)
                    drains.TryAdd(name, reason);
                if (reason is null || change.Node.Spec is { Drain.State: NodeDrain.Done, Reboot: null })
                    changes.Add(change);
            }
        }

        // Change worker settings only if no pool change is due, so that their rollout sees which nodes the pools are changing.
        if (changes.Count == 0)
            changes.AddRange(nodes.Select(node => OfWorker(node, workers)).OfType<NodeChange>());
        changes.AddRange(
            DrainPlan.Next(
                nodes,
                drains,
                name =>
                    PoolRollouts.MaxUnavailable(
                        pools.FirstOrDefault(pool => pool.Pool.Metadata.Name == name)?.Pool ?? PoolRollouts.Unpooled,
                        cluster
                    ),
                now
            )
        );
        return [.. changes.DistinctBy(change => change.Node.Metadata.Name, StringComparer.Ordinal)];
    }

    /// <summary>Computes status.settingsCanaries, the list of canary nodes. It must be stored before the changes are applied.</summary>
    public static IReadOnlyList<CanaryNodeRecord> Canaries(
        IReadOnlyList<PoolRollouts> pools,
        WorkerSettingsRollout workers,
        IReadOnlyList<CanaryTracker> registries,
        IReadOnlyList<NodeChange> changes
    )
    {
        var given = changes.Where(change => change is NodeChange.SetMachine or NodeChange.SetKubelet or NodeChange.SetWorkerSettings);
        return
        [
            .. pools
                .SelectMany(pool => pool.Trials)
                .Append((Trial: workers.Trial, Step: workers.Step))
                .SelectMany(one => one.Trial?.Next(Starting(one.Step)) ?? [])
                .Concat(registries.SelectMany(trial => trial.Next([])))
                .OrderBy(canary => canary.Change, StringComparer.Ordinal)
                .ThenBy(canary => canary.Id, StringComparer.Ordinal),
        ];

        string[] Starting(BatchRolloutStep? step) =>
            [.. given.Where(change => step is not null && IsTurnOf(change.Node, step)).Select(change => change.Node.Metadata.Name!)];
    }

    /// <summary>
    /// Writes the cluster's worker settings into a worker's spec when the rollout reaches that worker, and clears the field once the worker
    /// runs them. Clearing keeps the settings out of backups, from which a restore would apply them to all workers at once.
    /// </summary>
    private static NodeChange.SetWorkerSettings? OfWorker(ControlPlaneNode node, WorkerSettingsRollout workers) =>
        IsTurnOf(node, workers.Step) ? new(node, workers.Settings)
        : node is { Spec.WorkerSettings: { } given, Status: { PendingWorkerSettingsId: null } status }
        && WorkerSettings.IdOf(given) == status.WorkerSettingsId
            ? new(node, null)
        : null;

    /// <summary>
    /// Lists the changes that are due in a pool, each with the kubelet version that it installs, if any. New kubelet settings wait until
    /// the pool's machine configuration has been rolled out, except on a node whose previous kubelet change is unfinished: that unfinished
    /// change may be what blocks the machine configuration.
    /// </summary>
    private static IEnumerable<(NodeChange Change, ReleaseVersion? Kubelet)> Turns(PoolRollouts pool)
    {
        var package = ReleaseVersion.TryParse(pool.Machine.Configuration.KubeletPackage);
        foreach (var node in pool.Nodes)
        {
            var staged = StagedKubelet.NameOn(node.Metadata) is var name && name == pool.Machine.Configuration.StagedKubelet ? name : null;
            if (IsTurnOf(node, pool.MachineStep))
                yield return (new NodeChange.SetMachine(node, pool.Machine), package ?? ReleaseVersion.TryParse(staged));
            else if (pool.Machine.NeedsSealing(node))
                yield return (new NodeChange.SetMachine(node, pool.Machine), null);
            else if (IsTurnOf(node, pool.Step) && (!pool.AreMachinesChanging || PoolKubelet.IsPending(node)))
                yield return (new NodeChange.SetKubelet(node, pool.Kubelet), PoolKubelet.Read(pool.Kubelet)?.Program?.Version ?? package);
        }
    }

    private static bool IsTurnOf(ControlPlaneNode node, BatchRolloutStep step) =>
        step is BatchRolloutStep.Assign give && give.Nodes.Contains(node.Metadata.Name, StringComparer.Ordinal);
}

/// <param name="Node">The node as observed when the change was decided.</param>
/// <param name="Text">Describes the change for the log.</param>
internal closed record NodeChange(ControlPlaneNode Node, string Text)
{
    public JsonObject Patch(Guid clusterId) =>
        this switch
        {
            SetKubelet give => new JsonObject
            {
                ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [PoolKubelet.RestoredAnnotation] = null } },
                ["spec"] = new JsonObject { ["poolKubelet"] = give.Settings },
            },
            SetWorkerSettings give => NodePatch.Of("workerSettings", give.Settings, ApiJson.Default.String),
            SetMachine { Machine: var machine } => NodePatch.Of(
                "poolMachine",
                machine.Configuration.Assign(Node, machine.Secrets, clusterId),
                ApiJson.Default.AssignedMachineConfig
            ),
            Reboot reboot => NodePatch.Of("reboot", reboot.Request, ApiJson.Default.RebootRequest),
            _ => NodePatch.Of("drain", (this as BeginDrain)?.Drain, ApiJson.Default.NodeDrain),
        };

    internal sealed record SetKubelet(ControlPlaneNode Node, string? Settings) : NodeChange(Node, "gets other kubelet settings");

    internal sealed record SetWorkerSettings(ControlPlaneNode Node, string? Settings)
        : NodeChange(Node, Settings is null ? "runs the cluster's settings" : "gets the cluster's settings");

    internal sealed record SetMachine(ControlPlaneNode Node, PoolMachineConfig Machine)
        : NodeChange(Node, $"gets machine configuration {Machine.Configuration.Id}");

    internal sealed record Reboot(ControlPlaneNode Node, RebootRequest? Request)
        : NodeChange(Node, Request is null ? "needs no further reboot" : "needs a reboot");

    internal sealed record BeginDrain(ControlPlaneNode Node, NodeDrain Drain) : NodeChange(Node, $"is cordoned for {Drain.Reason}");

    internal sealed record EndDrain(ControlPlaneNode Node) : NodeChange(Node, "is uncordoned");
}
