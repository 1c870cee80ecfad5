namespace Cpctl.StaticPods.Rollouts;

/// <summary>Passes the rollout controller's latest decision to the controller that writes the status.</summary>
public sealed class RolloutDecisionStore
{
    private readonly List<Action> _subscribers = [];
    private volatile RolloutStep? _step;

    /// <summary>The progress of the rollouts to workers, pools, kube-proxy and DNS, which are not part of a revision.</summary>
    public BatchRolloutTracker Waves { get; } = new();

    /// <summary>The rollout's latest decision; null before the first.</summary>
    public RolloutStep? Step
    {
        get => _step;
        internal set
        {
            if (value != _step)
            {
                _step = value;
                _subscribers.ForEach(notify => notify());
            }
        }
    }

    /// <summary>
    /// Calls <paramref name="notify"/>, which must be quick, whenever the decision changes. Subscribe before the controllers run.
    /// </summary>
    public void Subscribe(Action notify) => _subscribers.Add(notify);
}
