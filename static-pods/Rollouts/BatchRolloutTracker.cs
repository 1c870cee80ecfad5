using System.Collections.Concurrent;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>Collects the progress of the batched rollouts to workers, pools, kube-proxy and DNS, for status.rollouts.</summary>
public sealed class BatchRolloutTracker
{
    private const int MostNodesNamed = 100;

    private readonly ConcurrentDictionary<BatchRolloutControllerKind, IReadOnlyList<BatchRolloutSummary>> _lines = new();
    private readonly List<Action> _subscribers = [];

    /// <summary>
    /// The entries of status.rollouts; null until every controller has reported, because a partial list would look complete.
    /// </summary>
    public IReadOnlyList<BatchRolloutSummary>? Lines =>
        _lines.Count < Enum.GetValues<BatchRolloutControllerKind>().Length
            ? null
            : [.. _lines.OrderBy(one => one.Key).SelectMany(one => one.Value)];

    /// <summary>Builds the entry in status.rollouts for one batched rollout.</summary>
    /// <param name="controlPlane">The object from which the step was decided.</param>
    /// <param name="updated">How many of the <paramref name="total"/> nodes have the change.</param>
    /// <param name="changing">The nodes whose turn it is.</param>
    public static BatchRolloutSummary Line(
        string name,
        ControlPlane controlPlane,
        BatchRolloutStep step,
        int updated,
        int total,
        IEnumerable<string> changing
    ) =>
        new()
        {
            Name = name,
            Phase = step switch
            {
                BatchRolloutStep.RolloutComplete => BatchRolloutSummary.Complete,
                BatchRolloutStep.RolloutFailed => BatchRolloutSummary.Failed,
                BatchRolloutStep.RolloutPaused => BatchRolloutSummary.Paused,
                _ => BatchRolloutSummary.RollingOut,
            },
            Message = step.Reason,
            Updated = updated,
            Total = total,
            Changing = [.. changing.Order(StringComparer.Ordinal).Take(MostNodesNamed)],
            ObservedGeneration = controlPlane.Metadata.Generation,
        };

    public void Publish(BatchRolloutControllerKind source, IReadOnlyList<BatchRolloutSummary> lines)
    {
        _lines[source] = lines;
        _subscribers.ForEach(notify => notify());
    }

    /// <summary>Calls <paramref name="notify"/>, which must be quick, after each report. Subscribe before the controllers run.</summary>
    public void Subscribe(Action notify) => _subscribers.Add(notify);
}

/// <summary>The controllers that report batched rollouts.</summary>
public enum BatchRolloutControllerKind
{
    /// <summary>The controller that rolls out the settings of workers and node pools.</summary>
    Nodes,

    /// <summary>The controller that rolls out kube-proxy and DNS.</summary>
    AddOns,

    /// <summary>The controller that applies the user's manifests.</summary>
    Manifests,
}
