using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Settings for the kubelet's graceful node shutdown on control-plane nodes. The kubelet stops all critical pods at once, before systemd
/// stops any unit. So a preStop hook keeps etcd, the API server and the agent running until other nodes have taken over.
/// </summary>
public static class GracefulShutdown
{
    /// <summary>The agent's HTTP path that the pods' preStop hook requests, to delay their stop during a node shutdown.</summary>
    public const string HookPath = "/pre-stop";

    private const string Total = "shutdownGracePeriod";
    private const string Critical = "shutdownGracePeriodCriticalPods";
    private const string ByPriority = "shutdownGracePeriodByPodPriority";
    private const string Seconds = "shutdownGracePeriodSeconds";

    /// <summary>
    /// The time allowed for handing a node's work to other nodes at shutdown, in addition to the API server's shutdown delay.
    /// </summary>
    private const int OtherStepsSeconds = 15;

    /// <summary>
    /// The minimum shutdown grace period left to ordinary pods when time is reserved for handing the node's work to other nodes.
    /// </summary>
    private const int OrdinaryPodsSeconds = 10;

    /// <summary>How long the preStop hooks may wait; null if graceful node shutdown is off on all control-plane nodes.</summary>
    public static int? HookSeconds(ControlPlaneSpec spec, ClusterRenderInputs facts) =>
        IsEnabled(spec.Kubelet?.Configuration) || facts.PoolKubelets.Values.Any(pool => IsEnabled(pool.Settings.Configuration))
            ? HandOverSeconds(spec)
            : null;

    /// <summary>
    /// Raises the grace period of critical pods, zero by default, to the time needed to hand the node's work to other nodes. The total
    /// period is kept where possible, because logind or a cloud provider may not allow a longer one.
    /// </summary>
    /// <param name="configuration">A control-plane node's KubeletConfiguration, which is changed in place.</param>
    public static void ReserveHandOver(JsonObject configuration, ControlPlaneSpec spec)
    {
        var needed = HandOverSeconds(spec);
        if (configuration[ByPriority] is JsonArray groups)
        {
            // The kubelet puts a pod in the highest shutdown group whose priority does not exceed the pod's, or else in the lowest group.
            var ascending = groups.OfType<JsonObject>().OrderBy(group => Number(group["priority"])).ToList();
            var ours = ascending.FindLast(group => Number(group["priority"]) <= PodResources.Priority) ?? ascending.FirstOrDefault();
            if (ours is not null && Number(ours[Seconds]) < needed)
                ours[Seconds] = needed;
        }

        var (total, critical) = (Duration(configuration[Total]), Duration(configuration[Critical]));
        if (total > 0 && critical < needed)
        {
            configuration[Critical] = $"{needed}s";
            configuration[Total] = $"{Math.Max(total, needed + Math.Min(total - critical, OrdinaryPodsSeconds))}s";
        }
    }

    private static int HandOverSeconds(ControlPlaneSpec spec) =>
        (int)Math.Ceiling(GoDuration.Parse(spec.ApiServer.ShutdownDelayDuration).TotalSeconds) + OtherStepsSeconds;

    private static bool IsEnabled(JsonObject? configuration) =>
        Duration(configuration?[Total]) > 0 || configuration?[ByPriority] is JsonArray { Count: > 0 };

    private static long Duration(JsonNode? field) => GoDuration.TryParse(field?.ToString(), out var value) ? (long)value.TotalSeconds : 0;

    private static long Number(JsonNode? field) =>
        long.TryParse(field?.ToString(), CultureInfo.InvariantCulture, out var value) ? value : 0;
}
