using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>The names of the timers that measure how long the agent has waited for each condition.</summary>
internal static class WaitTimerKeys
{
    /// <summary>The key of the wait during which all components must stay healthy before a revision is committed.</summary>
    public const string Settled = "settled";

    /// <summary>The key of a wait for the operator or other etcd members. It never fails the revision.</summary>
    public const string Others = "others";

    /// <summary>The key of a wait for free CPU, memory or pod capacity on the node. It never fails the revision.</summary>
    public const string Room = "room";

    /// <summary>The key of a wait for the API to report the node's free capacity. It never fails the revision.</summary>
    public const string RoomUnknown = "room-unknown";

    /// <summary>The key of a wait for a kubelet whose configuration is unchanged. It never fails the revision.</summary>
    public const string Kubelet = "kubelet";

    /// <summary>
    /// The key of the pause after a kubelet restart was requested, during which the old kubelet may still be the one that answers.
    /// </summary>
    public const string KubeletRestart = "kubelet-restart";

    /// <summary>
    /// How long a kubelet may be unhealthy before the node counts as blocked, so that other nodes stop waiting for this node. It is longer
    /// than a kubelet restart takes.
    /// </summary>
    private static readonly TimeSpan KubeletTimeout = TimeSpan.FromSeconds(30);

    private const string ComponentPrefix = "component/";
    private const string ImagePrefix = "image/";

    /// <summary>The key of a wait for a component to start, become healthy or stop. Its timeout fails the revision.</summary>
    public static string Component(string component) => ComponentPrefix + component;

    public static string Image(string image) => ImagePrefix + image;

    public static bool CanFail(string key) => key.StartsWith(ComponentPrefix, StringComparison.Ordinal);

    public static TimeSpan For(NodeObservation node, string key) => node.Waited.GetValueOrDefault(key);

    public static bool IsOver(NodeObservation node, string key) =>
        node.LastGood is not null && !node.IsCommitted && For(node, key) >= node.Settings.VerifyTimeout;

    /// <summary>Whether the node is blocked by an unhealthy kubelet, through no fault of the revision.</summary>
    public static bool IsHeldUp(NodeObservation node, ApplyStep? step) =>
        step is ApplyStep.Wait { Key: Kubelet } && For(node, Kubelet) >= KubeletTimeout;

    public static ApplyStep.Wait ForKubelet(string reason) => new(Kubelet, reason, ComponentNames.Kubelet);

    public static ApplyStep.Wait ForComponent(string component, string reason) => new(Component(component), reason, component);

    public static ApplyStep.Wait ForOthers(string reason, string? component = null) => new(Others, reason, component);
}
