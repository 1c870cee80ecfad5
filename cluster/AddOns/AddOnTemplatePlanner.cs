using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.AddOns;

/// <summary>
/// Decides, without I/O, which pod template an add-on (kube-proxy or DNS) should have, according to <see cref="BatchRolloutPlanner"/>.
/// Invariants: the template does not change while the rollout is on hold, as during a pause; a template that fails on one node is replaced
/// by the previous one, and is not tried again until a user asks.
/// </summary>
internal static class AddOnTemplatePlanner
{
    /// <param name="wanted">The state that is rendered from the spec.</param>
    /// <param name="live">The DaemonSet or Deployment in the cluster; null if there is none.</param>
    /// <param name="members">The rollout state of each pod; only read while the wanted template is being rolled out.</param>
    public static (AddOnRolloutState State, BatchRolloutStep Step) Next(
        AddOnDefinition addOn,
        ControlPlane cluster,
        AddOnRolloutState wanted,
        JsonObject? live,
        IReadOnlyList<BatchRolloutNode> members
    )
    {
        var present = live is null ? wanted : AddOnRolloutState.Live(live) with { IsPaused = false };
        var attempt = $"{wanted.Id}/{RolloutRetry.LastOf(cluster)}";
        var hold = BatchRolloutHold.OfSpec(cluster);
        if (present.Id == wanted.Id && present.Previous is null)
            return (wanted, new BatchRolloutStep.RolloutComplete());
        if (present.FailedAttempt == attempt)
            return (present, Stopped(present.Failure));

        // If the spec returns to the previous template, skip the canary, so that Kubernetes replaces all broken pods at once.
        if (hold is null && present.Id != wanted.Id && present.Previous is { } previous && new AddOnRolloutState(previous).Id == wanted.Id)
            return (wanted, new BatchRolloutStep.RolloutComplete());

        var pauses = !addOn.IsDaemonSet && present.Previous is not null && hold is not null;
        if (present.Id != wanted.Id)
        {
            // If no pod is available, skip the canary: there is nothing to protect and nothing to fall back to.
            return hold is not null ? (present with { IsPaused = pauses }, hold)
                : present is { Previous: null, FailedAttempt: null } && WorkloadPodCounts.Of(live!)!.Available == 0
                    ? (wanted, new BatchRolloutStep.RolloutComplete())
                : (
                    wanted with
                    {
                        Previous = present.Previous ?? present.Template,
                    },
                    new BatchRolloutStep.RolloutWaiting("the first pod changes")
                );
        }

        var batch = addOn.IsDaemonSet ? BatchRolloutPlanner.BatchOf(cluster.Spec.Rollout, members.Count) : 1;
        return BatchRolloutPlanner.Next(wanted.Id, batch, hold, members) switch
        {
            BatchRolloutStep.RolloutComplete settled => (wanted, settled),
            BatchRolloutStep.RolloutFailed stopped => (
                new AddOnRolloutState(present.Previous!, null, attempt, stopped.Reason),
                Stopped(stopped.Reason)
            ),
            var step => (wanted with { Previous = present.Previous, IsPaused = pauses }, step),
        };
    }

    private static BatchRolloutStep.RolloutFailed Stopped(string? failure) =>
        new($"{failure} (correct the spec, or run `cpctl rollout retry` when the cause is gone)");
}
