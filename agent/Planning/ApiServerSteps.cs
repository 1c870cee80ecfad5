using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Replaces the API server side by side: the new one starts on the free one of two ports (slots) and is verified, port 6443 is redirected
/// to it, and only then is the old manifest removed. A server that never becomes ready causes no outage. The old one drains by itself, and
/// the next replacement waits for that.
/// </summary>
internal static class ApiServerSteps
{
    public static ApplyStep? Next(NodeObservation node)
    {
        if (node.Target.Pod(ComponentNames.ApiServer) is not { } pod)
            return null;

        if (CanSwitchSlot(node, pod))
            return new ApplyStep.Restage(ApiServerPortSwitch.Other(node.Target.Slot));

        if (!node.IsWritten(pod))
            return Starting(node, pod);

        if (PodReplacementSteps.Settling(node, pod) is { } waiting)
            return FailingKms(node) is { } silent ? WithoutKms(node, silent) : waiting;

        if (PodPortConflictRules.Of(node, pod) is { } slot && node.Redirect != slot)
            return new ApplyStep.Redirect(slot);

        return node.OldManifestsOf(pod).FirstOrDefault() is { } old ? new ApplyStep.RemoveManifest(old.PodName) : null;
    }

    /// <summary>
    /// Whether the node's only API server can move to its other port (slot), because another program has taken the assigned one. False
    /// while the server's container still runs; it exits within seconds, as it can't listen.
    /// </summary>
    private static bool CanSwitchSlot(NodeObservation node, DesiredStaticPod pod) =>
        node.LastGood is not null
        && node.TakenPorts.Contains(node.Target.Slot)
        && !node.TakenPorts.Contains(ApiServerPortSwitch.Other(node.Target.Slot))
        && !(node.IsWritten(pod) && node.IsAlive(pod.PodName))
        && !node.OldManifestsOf(pod).Any()
        && node.StoppingRunOf(ComponentNames.ApiServer) is null;

    private static ApplyStep Starting(NodeObservation node, DesiredStaticPod pod)
    {
        // The manifest on disk was edited. Overwrite it instead of removing it, because it may run the node's only API server.
        if (node.Manifest(pod.PodName) is not null)
            return new ApplyStep.WriteManifest(pod);

        // Keep one API server running: the one to which port 6443 is redirected or, if there is no such server, a live one.
        var others = node.OldManifestsOf(pod)
            .OrderByDescending(manifest => manifest.Slot == node.Redirect)
            .ThenByDescending(manifest => node.IsAlive(manifest.PodName))
            .ToList();
        var serving = others.FirstOrDefault();
        if (others.Find(manifest => manifest != serving) is { } superfluous)
            return new ApplyStep.RemoveManifest(superfluous.PodName);

        if (serving?.Slot == node.Target.Slot)
            return new ApplyStep.Restage(ApiServerPortSwitch.Other(node.Target.Slot));

        return node.StoppingRunOf(ComponentNames.ApiServer) is { } stopping
                ? WaitTimerKeys.ForOthers($"{stopping.PodName} has to drain and stop", ComponentNames.ApiServer)
            : FailingKms(node) is { } silent ? WithoutKms(node, silent)
            : PodReplacementSteps.WithoutPort(node, pod) ?? (ApplyStep)new ApplyStep.WriteManifest(pod);
    }

    /// <summary>
    /// Returns the step to take while a failing KMS plugin keeps the API server unready, which is normally a wait. After a reboot, port
    /// 6443 is first redirected to a running server although it is unready. That server still serves data that the KMS did not encrypt, so
    /// that the plugin can recover and users can change the spec. A timeout fails the revision only if the revision changed the kubelet,
    /// which may have stopped the plugin's pod.
    /// </summary>
    private static ApplyStep WithoutKms(NodeObservation node, KmsPluginStatus silent)
    {
        if (node is { LastGood: not null, Redirect: null } && SlotThatRuns(node) is { } slot)
            return new ApplyStep.Redirect(slot);
        var reason = $"the KMS plugin at {silent.Endpoint} can't be used: {silent.Problem}";
        return node.KubeletIsRewritten
            ? WaitTimerKeys.ForComponent(ComponentNames.ApiServer, reason)
            : WaitTimerKeys.ForOthers(reason, ComponentNames.ApiServer);
    }

    /// <summary>
    /// The port (slot) of a running API server. Prefers one from before the target revision, which is already verified; the target's server
    /// is used only if the older one does not start within the timeout.
    /// </summary>
    private static int? SlotThatRuns(NodeObservation node)
    {
        var servers = node.ManifestsOf(ComponentNames.ApiServer)
            .Where(manifest => manifest.Slot is { } slot && !node.TakenPorts.Contains(slot))
            .ToList();
        var proven = servers.Where(manifest => manifest.PodName != node.Target.Pod(ComponentNames.ApiServer)?.PodName).ToList();
        var isAnyEnough = proven.Count == 0 || WaitTimerKeys.For(node, WaitTimerKeys.Others) >= node.Settings.VerifyTimeout;
        return (proven.Find(IsAlive) ?? (isAnyEnough ? servers.Find(IsAlive) : null))?.Slot;

        bool IsAlive(ManifestFile manifest) => node.IsAlive(manifest.PodName);
    }

    /// <summary>A required KMS plugin that is failing. It keeps the API server unready, through no fault of the revision.</summary>
    private static KmsPluginStatus? FailingKms(NodeObservation node) =>
        node.KmsPlugins.FirstOrDefault(plugin =>
            plugin.Problem is not null && node.Target.KmsEndpoints.Contains(plugin.Endpoint, StringComparer.Ordinal)
        );
}
