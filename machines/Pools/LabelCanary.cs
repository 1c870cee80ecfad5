using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Machines.Pools;

/// <summary>
/// The canary test of a pool's labels and taints on the first Node that gets them. The test's state is stored on the ControlPlaneNode
/// before the Node changes, so that any operator can roll the change back. Pure.
/// </summary>
/// <param name="Id">Identifies the labels and taints under test.</param>
/// <param name="Since">When the Node got them.</param>
/// <param name="Previous">The labels and taints to restore if the canary fails.</param>
/// <param name="FailedAttempt">Null until the canary fails; then the user's last retry time (<see cref="RolloutRetry.LastOf"/>).</param>
/// <param name="Format">The version of the annotation's format.</param>
internal sealed record LabelCanary(
    string Id,
    DateTimeOffset Since,
    PoolLabelsAndTaints Previous,
    string? FailedAttempt,
    int Format = LabelCanary.KnownFormat
)
{
    public const int KnownFormat = 1;

    public const string Annotation = "cpctl.dev/marks-trial";

    public static string IdOf(PoolLabelsAndTaints marks) =>
        PoolKubelet.IdOf(JsonSerializer.Serialize(marks, LabelCanaryJson.Default.PoolLabelsAndTaints))!;

    /// <summary>Reads a node's canary state; null if it has none, or the annotation is malformed or in another format.</summary>
    public static LabelCanary? Of(ControlPlaneNode node) =>
        JsonRecordReader.TryRead(Stored(node), LabelCanaryJson.Default.LabelCanary) is { Format: KnownFormat } trial ? trial : null;

    /// <summary>Returns the patch that stores the canary state (a null state removes it); null if nothing would change.</summary>
    public static JsonObject? Patch(ControlPlaneNode node, LabelCanary? trial)
    {
        var text = trial is null ? null : JsonSerializer.Serialize(trial, LabelCanaryJson.Default.LabelCanary);
        return text == Stored(node) ? null : MetadataPatch.Annotation(Annotation, text);
    }

    /// <summary>Returns the test's next state; null if it passed, the user asks for a retry, or the Node went offline mid-test.</summary>
    /// <param name="isMarked">Whether the Node has the labels and taints under test.</param>
    public LabelCanary? Next(KubeNode node, bool isMarked, ControlPlane cluster, DateTimeOffset now)
    {
        var (rollout, attempt) = (cluster.Spec.Rollout, RolloutRetry.LastOf(cluster));
        if (FailedAttempt is not null)
            return FailedAttempt == attempt ? this : null;
        if (!isMarked)
            return this;
        if (LabelRollout.IsOff(node))
            return null;
        if (node.IsReady())
            return now - Since >= TimeSpan.FromSeconds(rollout.MinReadySeconds) ? null : this;
        return GoDuration.TryParse(rollout.VerifyTimeout, out var limit) && now - Since >= limit
            ? this with
            {
                FailedAttempt = attempt,
            }
            : this;
    }

    private static string? Stored(ControlPlaneNode node) => node.Metadata.Annotations?.GetValueOrDefault(Annotation);
}
