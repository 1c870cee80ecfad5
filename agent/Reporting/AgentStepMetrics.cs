using System.Diagnostics.Metrics;
using Cpctl.Agent.Planning;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Metrics;

namespace Cpctl.Agent.Reporting;

/// <summary>Metrics about the steps that the agent executes.</summary>
public sealed class AgentStepMetrics(Meter meter, TimeProvider time)
{
    private static readonly MetricDefinition Steps = new(
        "cpctl_agent_steps_total",
        MetricKind.Counter,
        "Steps of applying revisions, by result: done, or failed and retried.",
        "step",
        "result"
    );

    private static readonly MetricDefinition Applied = new(
        "cpctl_agent_apply_duration_seconds",
        MetricKind.Histogram,
        "Time from the first check of a new target revision until it is committed or has failed.",
        "result"
    );

    private static readonly MetricDefinition Refusals = new(
        "cpctl_agent_gate_refusals_total",
        MetricKind.Counter,
        "How often the node's own gate started to refuse a restart of etcd.",
        "rule"
    );

    private readonly Counter<double> _steps = Steps.CreateCounter(meter);
    private readonly Histogram<double> _applied = Applied.CreateHistogram(meter, 1, 5, 10, 20, 30, 60, 120, 300, 600, 1800);
    private readonly Counter<double> _refusals = Refusals.CreateCounter(meter);
    private long _since;
    private long? _target;
    private DisruptionBlocker _refusing;

    /// <summary>All definitions, for the generated metrics reference.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } = [Steps, Applied, Refusals];

    public void Target(long revision)
    {
        if (_target != revision)
            (_target, _since) = (revision, time.GetTimestamp());
    }

    /// <param name="gate">The rule that keeps this node's etcd member from being stopped; None if no rule does.</param>
    public void Gate(DisruptionBlocker gate)
    {
        if (gate != _refusing && gate != DisruptionBlocker.None)
            _refusals.Add(1, Refusals.Tags($"{gate}"));

        _refusing = gate;
    }

    internal void Done(ApplyStep step)
    {
        _steps.Add(1, Steps.Tags(step.GetType().Name, "done"));
        if (step is ApplyStep.Commit or ApplyStep.FallBack)
            _applied.Record(time.GetElapsedTime(_since).TotalSeconds, Applied.Tags(step is ApplyStep.Commit ? "committed" : "given_up"));
    }

    internal void Failed(ApplyStep step) => _steps.Add(1, Steps.Tags(step.GetType().Name, "failed"));
}
