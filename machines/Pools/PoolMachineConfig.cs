using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Configuration;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Machines.Pools;

/// <summary>The desired machine configuration of a pool. Pure.</summary>
/// <param name="Configuration">The configuration without the content of Secrets.</param>
/// <param name="Secrets">The files from Secrets, by path.</param>
public sealed record PoolMachineConfig(MachineConfiguration Configuration, Dictionary<string, byte[]> Secrets)
{
    /// <summary>The annotation of a NodePool or the ControlPlane whose change makes machines retry a failed configuration.</summary>
    public const string Retry = "cpctl.dev/retry";

    public static PoolMachineConfig Of(
        NodePool pool,
        ControlPlane cluster,
        IReadOnlyDictionary<string, Secret> secrets,
        string? staged = null
    )
    {
        var retry = (pool == PoolRollouts.Unpooled ? cluster.Metadata : pool.Metadata).Annotations?.GetValueOrDefault(Retry);
        var versions = MachineSecretCache.NamedBy(pool).Select(name => secrets.GetValueOrDefault(name)?.Metadata.ResourceVersion);
        var package = KubeletSourceSelector.Package(pool.Spec.Kubelet, cluster.Spec)?.ToString();
        return new(
            MachineConfiguration.Of(pool.Spec, package, versions.Append(retry), staged),
            MachineSecretCache.Files(pool.Spec.Machine ?? new(), secrets)
        );
    }

    /// <summary>
    /// Describes a node to <see cref="BatchRolloutPlanner"/> for the rollout of a machine configuration. Control-plane nodes are batched
    /// like workers, because the rollout of control-plane revisions does not cover machine configuration. A control-plane node still waits
    /// for permission to disrupt its etcd member, as for an etcd restart, before it applies the change.
    /// </summary>
    /// <param name="node">The node's object.</param>
    /// <param name="kubelet">The same node's state in the rollout of kubelet settings.</param>
    internal static BatchRolloutNode Member(ControlPlaneNode node, BatchRolloutNode kubelet)
    {
        // Count the pool's settings as applied: a node gets an OS update only after verifying them. OsUpdateRollout tracks the update.
        var (settings, update) = MachineConfiguration.Split(MachineConfigProgress.Given(node));
        return kubelet with
        {
            IsControlPlane = false,
            Given = settings,
            Runs = update is not null || MachineConfigProgress.Phase(node) == MachinePhases.Applied ? settings : null,
            Failure = update is null ? MachineConfigProgress.Failure(node) : null,
            IsOccupied = kubelet.IsOccupied || (update is not null && kubelet.Answers && MachineConfigProgress.IsUnderWay(node)),
        };
    }

    /// <summary>Returns the variant of the configuration with which the node installs the updates that it reports as pending.</summary>
    internal PoolMachineConfig WithUpdateOf(ControlPlaneNode node) =>
        this with
        {
            Configuration = Configuration.WithUpdate(node.Status!.Machine!.Updates!.Id!),
        };

    /// <summary>
    /// Whether the Secrets in the node's machine configuration must be encrypted again, because the node's key has changed.
    /// </summary>
    public bool NeedsSealing(ControlPlaneNode node) =>
        node is { Spec.PoolMachine: { SealedTo: { } sealedTo } given, Status.Machine.SealingKey: { } key }
        && MachineConfiguration.Split(given.Id).Settings == Configuration.Id
        && sealedTo != key;
}
