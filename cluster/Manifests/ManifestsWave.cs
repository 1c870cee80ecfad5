using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Manifests;

/// <summary>
/// Holds and reports changes of spec.manifests like any other rollout. They take no turns, because their own controllers roll them out.
/// Pure.
/// </summary>
internal static class ManifestsWave
{
    /// <summary>The step that holds changes back; null if none does. A new cluster gets its network plugin in any case.</summary>
    public static WaveStep? Hold(ControlPlane cluster, ManifestInventory inventory) =>
        cluster.Metadata.Generation == 1 && inventory.Objects.All(one => OwnSets.Contains(one.Set)) ? null : WaveHold.OfSpec(cluster);

    /// <summary>The entry in status.rollouts, which counts objects; none if the user has no manifests.</summary>
    /// <param name="report">Null while the manifests are being applied for the first time.</param>
    public static IReadOnlyList<RolloutLine> Lines(ControlPlane cluster, ManifestsReport? report)
    {
        var ((applied, problems), held) = (report?.OfUser ?? (0, []), report?.Held ?? []);
        var step =
            report is null ? new WaveStep.Wait("the operator has not applied them yet")
            : held.Count > 0 && WaveHold.OfSpec(cluster) is { } hold
                ? hold with
                {
                    Reason = $"{hold.Reason}; {FewNames.Of(held)} would change next",
                }
            : problems.Count > 0 ? (WaveStep)new WaveStep.Stopped(problems[0])
            : new WaveStep.Settled { Reason = "every object is applied" };
        return cluster.Spec.Manifests.Count + held.Count == 0
            ? []
            : [WaveBoard.Line(RolloutLine.Manifests, cluster, step, applied, applied + held.Count + problems.Count, [])];
    }
}
