using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Updates.Automatic;

/// <summary>
/// The progress of upgrading kubelets to the API servers' version. A node that has stopped reporting counts as not upgraded, because the
/// update may have broken it.
/// </summary>
internal sealed record KubeletUpdateState
{
    /// <summary>How many kubelets have the version of the API servers, however they were installed.</summary>
    public int Changed { get; init; }

    /// <summary>The nodes that do not yet run a verified kubelet of the API servers' version.</summary>
    public IReadOnlyList<string> Behind { get; init; } = [];

    /// <summary>Whether a node is drained to change its kubelet, so that pods may be unschedulable.</summary>
    public bool IsBusy { get; init; }

    /// <summary>The node on which the new kubelet failed, and why; null if it failed on none.</summary>
    public ReleaseFailure? Failure { get; init; }

    /// <summary>Describes the node drains that are blocked until a user intervenes; null if there are none.</summary>
    public string? BlockedDrains { get; init; }

    /// <param name="spec">The effective spec.</param>
    public static KubeletUpdateState Of(
        ControlPlaneSpec spec,
        IReadOnlyList<NodePool> pools,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<KubeNode> kubeNodes,
        DateTimeOffset now
    )
    {
        var following = pools
            .Append(PoolRollouts.Unpooled)
            .Where(pool => KubeletSourceSelector.Follows(pool.Spec.Kubelet, spec))
            .Select(pool => pool.Metadata.Name)
            .ToHashSet(StringComparer.Ordinal);
        var followers = nodes
            .Where(node => following.Contains(node.Spec.Pool) && node.Spec.Leave != true)
            .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .ToArray();
        var changed = kubeNodes
            .Where(node => AutoUpdateThrottle.HasKubeletOf(spec, node))
            .Select(node => node.Metadata.Name)
            .ToHashSet(StringComparer.Ordinal);
        var version = ReleaseVersion.TryParse(spec.Version);
        return new()
        {
            Changed = changed.Count,
            Behind =
            [
                .. followers.Where(node => !changed.Contains(node.Metadata.Name) || !HasProved(node)).Select(node => node.Metadata.Name!),
            ],
            IsBusy = followers.Any(node =>
                node is { Spec.Drain.State: NodeDrain.Done } and not { Status.Machine.Updates.Failure: not null }
                && !AgentLiveness.IsSilent(node, now)
            ),
            Failure = followers.Select(node => FailureOf(node, version)).FirstOrDefault(failure => failure is not null),
            BlockedDrains = DrainProgress.Blocked(followers),
        };
    }

    private static bool HasProved(ControlPlaneNode node) => !PoolKubelet.IsPending(node) && !MachineConfigProgress.IsUnderWay(node);

    private static ReleaseFailure? FailureOf(ControlPlaneNode node, ReleaseVersion? version)
    {
        var package = node.Spec.PoolMachine is { } machine ? MachineConfiguration.Read(machine)?.KubeletPackage : null;
        var what = $"kubelet v{version} failed on {node.Metadata.Name}";
        var isOfSystem = MachineConfiguration.Split(MachineConfigProgress.Given(node)).Update is not null;

        // Treat any failure as possibly a missing package: a lagging repository or busy package manager can't be told from other faults.
        if (ReleaseVersion.TryParse(package) == version)
            return !isOfSystem && MachineConfigProgress.Failure(node) is { } problem ? new($"{what}: {problem}", MayBeMissing: true) : null;

        return
            PoolKubelet.Read(node.Spec.PoolKubelet)?.Program?.Version == version
            && !HasProved(node)
            && PoolRollouts.FailureOf(node) is { } why
            ? new($"{what}: {why}", MayBeMissing: node.Status?.MissingImage is not null)
            : null;
    }
}
