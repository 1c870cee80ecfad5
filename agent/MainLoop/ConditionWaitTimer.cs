using Cpctl.Agent.Planning;

namespace Cpctl.Agent.MainLoop;

/// <summary>
/// Measures how long each condition has been awaited for one target revision. Only the condition currently awaited accrues time, so that a
/// long wait for the operator to add an etcd member does not use up a component's start timeout.
/// </summary>
internal sealed class ConditionWaitTimer(TimeProvider time)
{
    private readonly Dictionary<string, TimeSpan> _waited = new(StringComparer.Ordinal);
    private long? _target;
    private string? _current;
    private long _since;
    private long _failingSince;

    public IReadOnlyDictionary<string, TimeSpan> Waited => _waited;

    public FailingStep? FailingStep { get; private set; }

    /// <summary>Records a failed iteration of the main loop. Only consecutive failures of the same step add up.</summary>
    /// <param name="step">Null if the iteration failed before a step was planned.</param>
    public void Failed(ApplyStep? step, Exception error)
    {
        if (step?.Text != FailingStep?.Text)
            _failingSince = _since;

        var duration = time.GetElapsedTime(_failingSince, _since);
        FailingStep = step is not null && StepTimeouts.Counts(step, error) ? new(step.Text, error.Message, duration) : null;
    }

    public void Succeeded() => FailingStep = null;

    /// <summary>Adds the time since the last call to the condition that was being awaited.</summary>
    public void Advance(long target)
    {
        var now = time.GetTimestamp();
        if (_target != target)
        {
            _waited.Clear();
            _current = null;
            FailingStep = null;
            _target = target;
        }

        if (_current is { } key)
            _waited[key] = _waited.GetValueOrDefault(key) + time.GetElapsedTime(_since, now);

        _since = now;
    }

    /// <summary>Sets the condition that is awaited from now on; null for none.</summary>
    public void WaitFor(string? key)
    {
        _current = key;

        // Any other wait resets the minReady timer, because the node must be healthy without interruption.
        if (key != WaitTimerKeys.Settled)
            _waited.Remove(WaitTimerKeys.Settled);
    }
}
