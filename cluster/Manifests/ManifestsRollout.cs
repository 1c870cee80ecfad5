using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Manifests;

/// <summary>
/// Treats changes of spec.manifests as a rollout that can be paused and that shows in the status. They are not applied node by node,
/// because each workload's own controller rolls out its pods. Pure.
/// </summary>
internal static class ManifestsRollout
{
    /// <summary>
    /// Returns why changes of the user's manifests must wait, as a rollout step; null if they may be applied. A new cluster's first
    /// manifests never wait, because they may contain its network plugin.
    /// </summary>
    public static BatchRolloutStep? Hold(ControlPlane cluster, ManifestInventory inventory) =>
        cluster.Metadata.Generation == 1 && inventory.Objects.All(one => BuiltInManifestSets.Contains(one.Set))
            ? null
            : BatchRolloutHold.OfSpec(cluster);

    /// <summary>
    /// The entry in status.rollouts for the user's manifests, which counts objects instead of nodes; empty if there are no manifests.
    /// </summary>
    /// <param name="report">Null while the manifests are being applied for the first time.</param>
    public static IReadOnlyList<BatchRolloutSummary> Lines(ControlPlane cluster, ManifestReconcileResult? report)
    {
        var ((applied, problems), held) = (report?.OfUser ?? (0, []), report?.Held ?? []);
        var step =
            report is null ? new BatchRolloutStep.RolloutWaiting("the operator has not applied them yet")
            : held.Count > 0 && BatchRolloutHold.OfSpec(cluster) is { } hold
                ? hold with
                {
                    Reason = $"{hold.Reason}; {NameList.Of(held)} would change next",
                }
            : problems.Count > 0 ? (BatchRolloutStep)new BatchRolloutStep.RolloutFailed(problems[0])
            : new BatchRolloutStep.RolloutComplete { Reason = "every object is applied" };
        return cluster.Spec.Manifests.Count + held.Count == 0
            ? []
            : [BatchRolloutTracker.Line(BatchRolloutSummary.Manifests, cluster, step, applied, applied + held.Count + problems.Count, [])];
    }
}
