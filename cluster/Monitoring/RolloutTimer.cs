using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Monitoring;

/// <summary>Measures a rollout's duration, from its first step (even a wait step) until it completes or stops.</summary>
internal sealed class RolloutTimer(TimeProvider time)
{
    private readonly Lock _gate = new();
    private DateTimeOffset? _started;

    /// <summary>The start of the current rollout; null if there is none.</summary>
    public DateTimeOffset? Started
    {
        get
        {
            lock (_gate)
                return _started;
        }
    }

    /// <summary>Records a step that the operator has decided on for the rollout.</summary>
    /// <returns>The duration and result of the rollout that this decision ended; null if it ended none.</returns>
    public (TimeSpan Took, string Result)? Decided(RolloutStep step)
    {
        lock (_gate)
        {
            if (step is not (RolloutStep.Settled or RolloutStep.Stopped))
            {
                _started ??= time.GetUtcNow();
                return null;
            }

            if (_started is not { } since)
                return null;

            _started = null;
            return (time.GetUtcNow() - since, step is RolloutStep.Settled ? "complete" : "stopped");
        }
    }

    /// <summary>Resets the rollout timer while another operator leads, because this process does not see its decisions.</summary>
    public void Forget()
    {
        lock (_gate)
            _started = null;
    }
}
