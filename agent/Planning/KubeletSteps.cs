using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Updates the kubelet's files and restarts it, before the other components, because it starts them. The restarted kubelet must then start
/// a test pod, because a healthy kubelet may be unable to start pods (with a missing resolvConf, for example). Without the test that would
/// show only at the next boot, when the agent's pod could not start to repair it.
/// </summary>
internal static class KubeletSteps
{
    /// <summary>The wait after a kubelet restart request was picked up, because the old kubelet exits only shortly afterwards.</summary>
    private static readonly TimeSpan RestartTakes = TimeSpan.FromSeconds(3);

    public static ApplyStep? Next(NodeObservation node)
    {
        var canGoBack = node is { IsCommitted: false, LastGood: not null };
        if (canGoBack && node.KubeletWasPutBack)
        {
            return new ApplyStep.FallBack(
                node.Target.Number,
                ComponentNames.Kubelet,
                "the agent stopped under the kubelet's new configuration and was not restarted in time: "
                    + "the host restored the previous configuration"
            );
        }

        if (canGoBack && ProgramFault(node) is { } fault)
            return new ApplyStep.FallBack(node.Target.Number, ComponentNames.Kubelet, fault);

        if (node.KubeletFilesDiffer || (IsOtherProgram(node) && !node.KubeletIsRewritten && !node.KubeletRestartIsPending))
            return new ApplyStep.WriteKubeletFiles(AsCanary: canGoBack);

        if (node.KubeletTrialIsOpen && (node.IsCommitted || node.KubeletIsProved))
            return new ApplyStep.EndKubeletTrial();

        // Blame the revision for an unhealthy kubelet only if the revision has rewritten the kubelet's files.
        if (!node.Kubelet.IsHealthy)
        {
            return node.KubeletIsRewritten
                ? WaitTimerKeys.ForComponent(ComponentNames.Kubelet, $"the kubelet is not healthy: {node.Kubelet.Message}")
                : WaitTimerKeys.ForKubelet(
                    $"the kubelet is not healthy, and no pod can be started or stopped without it: {node.Kubelet.Message}"
                );
        }

        return NeedsProof(node) ? Proving(node)
            : node.Manifest(KubeletTestPodManifest.PodName) is null ? null
            : new ApplyStep.RemoveManifest(KubeletTestPodManifest.PodName);
    }

    /// <summary>
    /// Whether the kubelet must still start a test pod before the target revision is accepted. A committed revision has passed that test.
    /// </summary>
    public static bool NeedsProof(NodeObservation node) =>
        node is { IsCommitted: false, LastGood: not null }
        && (node.KubeletFilesDiffer || (!node.KubeletIsProved && (node.KubeletIsRewritten || UnprovedPods(node).Any())));

    /// <summary>
    /// The host paths that the target revision's pods newly mount. The agent's container can't see them, so a test pod mounts them to check
    /// that they exist. Otherwise a missing path would show only after the old pod has stopped.
    /// </summary>
    public static IReadOnlyList<HostPath> UnprovedPaths(NodeObservation node) =>
        [.. UnprovedPods(node).SelectMany(pod => pod.ExtraPaths).Distinct()];

    public static DesiredStaticPod TestPod(NodeObservation node) =>
        node.Target.ProofPod(KubeletTestPodManifest.PodName, node.Target.Number, UnprovedPaths(node));

    /// <summary>
    /// The running pods whose UIDs must be written into their manifests before the kubelet restarts. A kubelet of another minor version may
    /// hash a manifest to another UID, as 1.33 and 1.34 do, and would then kill the running pod as an orphan within a second.
    /// </summary>
    public static IEnumerable<(string PodName, string Uid)> UidsToPin(NodeObservation node) =>
        MayChangeMinor(node)
            ? node
                .Pods.Where(run => run.Uid is { Length: > 0 } && node.Manifest(run.PodName)?.Component is not null)
                .Select(run => (run.PodName, run.Uid!))
            : [];

    /// <summary>The version of the machine's own kubelet is unknown while one from an image runs.</summary>
    private static bool MayChangeMinor(NodeObservation node) =>
        node.Target.KubeletBinary is { } wanted
            ? ReleaseVersion.TryParse(node.StartedKubelet?.Version)?.Minor != wanted.Version.Minor
            : node.StartedKubelet is { } started && KubeletBinary.IsExtracted(started.Path);

    private static IEnumerable<DesiredStaticPod> UnprovedPods(NodeObservation node) =>
        node.Target.Pods.Where(pod =>
            pod.ExtraPaths.Count > 0
            && StaticPod.Of(pod.Component) is { SideBySide: false }
            && !node.IsWritten(pod)
            && node.HasLiveRunOf(pod.Component)
        );

    private static ApplyStep.Wait NotStarted(NodeObservation node) =>
        UnprovedPods(node).FirstOrDefault() is { } pod
            ? WaitTimerKeys.ForComponent(
                pod.Component,
                "the kubelet does not start a test pod with the host paths of extraVolumes (see its log): "
                    + string.Join(", ", UnprovedPaths(node).Select(path => $"{path.Path} ({path.Type})"))
            )
            : WaitTimerKeys.ForComponent(
                ComponentNames.Kubelet,
                "the kubelet does not start a pod with its new configuration (see its log)"
            );

    /// <summary>
    /// Whether the running kubelet's binary differs from the binary that the target revision names. That happens before the kubelet's
    /// restart, or when a replaced machine has started its preinstalled kubelet.
    /// </summary>
    private static bool IsOtherProgram(NodeObservation node) =>
        node is { Target.KubeletBinary: { } wanted, StartedKubelet: { } started } && started.Path != wanted.Path;

    /// <summary>Why the revision's kubelet binary can't run on this node, if that is known without waiting.</summary>
    private static string? ProgramFault(NodeObservation node) =>
        node.Target.KubeletBinary is not { } wanted ? OwnKubeletFault(node)
        : node.StartedKubelet is { } started ? started.Fault(wanted)
        : "the kubelet's unit on this node can't start a kubelet from an image: "
            + "an earlier release of cpctl wrote it, or another supervisor "
            + "starts the kubelet. With systemd, reboot the node; or leave it its own kubelet with source.type None in a NodePool";

    /// <summary>
    /// Returns why the kubelet from the machine's OS package is too old for the cluster; null if it is not. The package can become outdated
    /// unnoticed while the node runs a kubelet that cpctl extracted from an image.
    /// </summary>
    private static string? OwnKubeletFault(NodeObservation node) =>
        node is { KubeletIsRewritten: true, KubeletRestartIsPending: false, Target.Version: { } servers }
        && ReleaseVersion.TryParse(node.StartedKubelet?.Version) is { } own
        && KubeletSkew.TooOld(own, servers) is { } why
            ? $"the machine's own kubelet is too old: {why}. Upgrade its package, or set kubelet.source"
            : null;

    private static ApplyStep Proving(NodeObservation node)
    {
        if (node.KubeletRestartIsPending)
            return WaitTimerKeys.ForComponent(ComponentNames.Kubelet, "the kubelet has not restarted with its new configuration yet");

        if (IsOtherProgram(node))
        {
            return WaitTimerKeys.ForComponent(
                ComponentNames.Kubelet,
                $"the kubelet has not started from {node.Target.KubeletBinary!.Path} yet"
            );
        }

        if (node.Manifest(KubeletTestPodManifest.PodName) is not null)
        {
            // Remove a test pod of an earlier revision: it proves nothing, and would keep this revision's test pod from being written.
            return node.HasStarted(KubeletTestPodManifest.PodName, node.Target.Number) ? new ApplyStep.NoteKubeletProof()
                : node.IsWritten(TestPod(node)) ? NotStarted(node)
                : new ApplyStep.RemoveManifest(KubeletTestPodManifest.PodName);
        }

        return node.KubeletIsRewritten && WaitTimerKeys.For(node, WaitTimerKeys.KubeletRestart) < RestartTakes
                ? new ApplyStep.Wait(
                    WaitTimerKeys.KubeletRestart,
                    "the kubelet restarts with its new configuration",
                    ComponentNames.Kubelet
                )
            : node.IsAlive(KubeletTestPodManifest.PodName)
                ? WaitTimerKeys.ForOthers($"{KubeletTestPodManifest.PodName} has not stopped yet", ComponentNames.Kubelet)
            : new ApplyStep.StartKubeletProof();
    }
}
