using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Agent.Slots;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Agent.Planning;

/// <summary>
/// The API server is replaced side by side: the new one comes up on the free slot and proves itself there, port 6443 is led to it, and only
/// then the old manifest goes. One that never becomes ready costs nothing. The old one drains by itself; the next replacement waits for it.
/// </summary>
internal static class ApiServerSteps
{
    public static ApplyStep? Next(NodeObservation node)
    {
        if (node.Target.Pod(ComponentNames.ApiServer) is not { } pod)
            return null;

        if (!node.IsWritten(pod))
            return Starting(node, pod);

        if (InPlaceSteps.Settling(node, pod) is { } waiting)
            return SilentKms(node) is { } silent ? WithoutKms(node, silent) : waiting;

        if (node.Redirect != SlotOf(node, pod))
            return new ApplyStep.Redirect(SlotOf(node, pod));

        return node.OldManifestsOf(pod).FirstOrDefault() is { } old ? new ApplyStep.RemoveManifest(old.PodName) : null;
    }

    /// <summary>The wait for the target's API server while it runs and is not healthy; null also when it has yet to be started.</summary>
    public static ApplyStep? Unready(NodeObservation node) =>
        node.Target.Pod(ComponentNames.ApiServer) is { } pod && node.IsWritten(pod) && node.RunOf(pod) is not null
            ? InPlaceSteps.Settling(node, pod)
            : null;

    private static ApplyStep Starting(NodeObservation node, TargetPod pod)
    {
        // Somebody changed our file: put back without taking it away, for it may be the only one.
        if (node.Manifest(pod.PodName) is not null)
            return new ApplyStep.WriteManifest(pod);

        // One keeps serving: the one that has the port, or, while none has, one that runs.
        var others = node.OldManifestsOf(pod)
            .OrderByDescending(manifest => manifest.Slot == node.Redirect)
            .ThenByDescending(manifest => node.IsAlive(manifest.PodName))
            .ToList();
        var serving = others.FirstOrDefault();
        if (others.Find(manifest => manifest != serving) is { } superfluous)
            return new ApplyStep.RemoveManifest(superfluous.PodName);

        if (serving?.Slot == node.Target.Slot)
            return new ApplyStep.Restage(ApiServerSlots.Other(node.Target.Slot));

        return node.StoppingRunOf(ComponentNames.ApiServer) is { } stopping
                ? Waits.ForOthers($"{stopping.PodName} has to drain and stop", ComponentNames.ApiServer)
            : SilentKms(node) is { } silent ? WithoutKms(node, silent)
            : new ApplyStep.WriteManifest(pod);
    }

    /// <summary>
    /// Waits for the plugin. But a reboot has closed the port, and no server gets ready that could be given it: one that runs gets it as it
    /// is. It serves everything that the KMS did not encrypt, which the plugin may need to come back, and people to change the spec. A
    /// revision that changes the kubelet may have stopped the plugin's pod: that one can fail of it.
    /// </summary>
    private static ApplyStep WithoutKms(NodeObservation node, KmsPluginStatus silent)
    {
        if (node is { LastGood: not null, Redirect: null } && SlotThatRuns(node) is { } slot)
            return new ApplyStep.Redirect(slot);
        var reason = $"the KMS plugin at {silent.Endpoint} can't be used: {silent.Problem}";
        return node.KubeletIsRewritten
            ? Waits.ForComponent(ComponentNames.ApiServer, reason)
            : Waits.ForOthers(reason, ComponentNames.ApiServer);
    }

    /// <summary>
    /// A server from before the target's has proved itself. It may start later after a reboot, and only when it does not start at all the
    /// target's gets the port.
    /// </summary>
    private static int? SlotThatRuns(NodeObservation node)
    {
        var servers = node.ManifestsOf(ComponentNames.ApiServer).Where(manifest => manifest.Slot is not null).ToList();
        var proven = servers.Where(manifest => manifest.PodName != node.Target.Pod(ComponentNames.ApiServer)?.PodName).ToList();
        var isAnyEnough = proven.Count == 0 || Waits.For(node, Waits.Others) >= node.Settings.VerifyTimeout;
        return (proven.Find(IsAlive) ?? (isAnyEnough ? servers.Find(IsAlive) : null))?.Slot;

        bool IsAlive(ManifestFile manifest) => node.IsAlive(manifest.PodName);
    }

    /// <summary>An API server does not get ready without it, through no fault of the revision.</summary>
    private static KmsPluginStatus? SilentKms(NodeObservation node) =>
        node.KmsPlugins.FirstOrDefault(plugin =>
            plugin.Problem is not null && node.Target.KmsEndpoints.Contains(plugin.Endpoint, StringComparer.Ordinal)
        );

    private static int SlotOf(NodeObservation node, TargetPod pod) => node.Manifest(pod.PodName)?.Slot ?? node.Target.Slot;
}
