using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Decides whether an automatic update in progress may change another node. Callers pass in how many nodes they have updated, so that the
/// next node waits until the update controller has verified the cluster with those nodes. A rollback is never delayed. Pure.
/// </summary>
public static class AutoUpdateThrottle
{
    /// <summary>
    /// The hint that tells users how to cancel a paused automatic update. Such an update also blocks other spec changes, because every new
    /// revision contains the update's versions.
    /// </summary>
    private const string Cancel = "to take it back, set spec.updates.automatic to None";

    public static UpdateBlocker Held => new() { Reason = ConditionReasons.UpdatesHeld, Message = "spec.updates.hold is true" };

    /// <param name="controlPlane">Must carry the effective spec.</param>
    /// <param name="done">How many control-plane nodes have successfully applied the latest revision.</param>
    /// <returns>Null when the next control-plane node may begin.</returns>
    public static RolloutStep? ForRollout(ControlPlane controlPlane, int done, DateTimeOffset now) =>
        UnderWay(controlPlane) is not { CompletedAt: null } target ? null
        : Pause(controlPlane.Spec, now) is { } pause
            ? new RolloutStep.Paused($"{Waits(target, pause.Message)} ({Cancel})", IsByUpdate: true)
        : target.Verified is not { } verified || done > verified ? new RolloutStep.Wait(Verifies(target))
        : null;

    /// <returns>Why no further kubelet may change, as a clause; null when one may.</returns>
    public static string? ForKubelets(ControlPlane controlPlane, IReadOnlyList<KubeNode> nodes, DateTimeOffset now) =>
        UnderWay(controlPlane) is not { } target ? null
        : target.CompletedAt is null ? $"kubelets change when the control plane runs release {target.Name}"
        : Pause(controlPlane.Spec, now) is { } pause ? Waits(target, pause.Message)
        : IsVerificationDue(target, nodes.Count(node => HasKubeletOf(controlPlane.Spec, node))) ? Verifies(target)
        : null;

    /// <returns>Why no further worker may get the update's cpctl version and settings, as a clause; null when one may.</returns>
    public static string? ForWorkers(ControlPlane controlPlane, DateTimeOffset now) =>
        UnderWay(controlPlane) is not { } target ? null
        : target.CompletedAt is null ? $"workers change when the control plane runs release {target.Name}"
        : Pause(controlPlane.Spec, now) is { } pause ? Waits(target, pause.Message)
        : null;

    /// <summary>Whether a node's kubelet has the version of the API servers, however the kubelet was installed.</summary>
    public static bool HasKubeletOf(ControlPlaneSpec spec, KubeNode node) =>
        EffectiveSpec.IsSame(node.Status?.NodeInfo?.KubeletVersion, spec.Version);

    /// <summary>
    /// Whether the cluster's verification tests must run before more kubelets are updated. A run starts a pod on every node, so to limit
    /// the cost, the tests run only after the first updated kubelet and whenever the number of updated kubelets has doubled.
    /// </summary>
    public static bool IsVerificationDue(UpdateTarget target, int kubelets) => kubelets >= Math.Max(1, 2 * (target.Verified ?? 0));

    /// <summary>
    /// The release that the automatic update in progress installs; null once it has finished or the spec requests a later version.
    /// </summary>
    public static UpdateTarget? UnderWay(ControlPlane controlPlane) =>
        controlPlane is { Spec.Updates: not null, Status.Updates.Target: { FinishedAt: null } target }
        && !EffectiveSpec.IsLater(controlPlane.Spec.BinaryVersion, target.Kubernetes)
            ? target
            : null;

    /// <summary>Why updates may not change nodes now; null if they may.</summary>
    public static UpdateBlocker? Pause(ControlPlaneSpec spec, DateTimeOffset now) =>
        spec.Updates is not { } updates ? null
        : updates.Hold ? Held
        : updates.Windows.Count == 0 ? null
        : !UpdateWindows.AreValid(spec) ? OutsideWindow("spec.updates is invalid")
        : UpdateWindows.OpenUntil(updates.Windows, now) is not null ? null
        : OutsideWindow(UpdateWindows.Next(updates.Windows, now));

    private static UpdateBlocker OutsideWindow(string message) => new() { Reason = ConditionReasons.OutsideWindow, Message = message };

    private static string Waits(UpdateTarget target, string why) => $"the update to {target.Name} waits: {why}";

    private static string Verifies(UpdateTarget target) => $"the update to {target.Name} verifies the cluster first";
}
