using System.Diagnostics.Metrics;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Metrics;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Monitoring;

/// <summary>Metrics of the leading operator's rollout decisions.</summary>
public sealed class RolloutMetrics
{
    private static readonly string[] Phases = ["settled", "moving", "waiting", "gated", "paused", "stopped"];

    private static readonly MetricDefinition Phase = new(
        "cpctl_rollout_phase",
        MetricKind.Gauge,
        "1 for the current phase of the rollout: "
            + "settled, moving, waiting (for a node), gated (held back by the quorum gate), paused, stopped (a revision failed).",
        "phase"
    );

    private static readonly MetricDefinition Started = new(
        "cpctl_rollout_started_timestamp_seconds",
        MetricKind.Gauge,
        "When this operator first saw the current rollout; absent if there is none."
    );

    private static readonly MetricDefinition Duration = new(
        "cpctl_rollout_duration_seconds",
        MetricKind.Histogram,
        "Duration of rollouts, by result: complete or stopped.",
        "result"
    );

    private static readonly MetricDefinition Refusals = new(
        "cpctl_rollout_gate_refusals_total",
        MetricKind.Counter,
        "How often the quorum gate started to hold back a rollout, by the rule that refused.",
        "rule"
    );

    private readonly RolloutDecisionStore _progress;
    private readonly Func<bool> _leads;
    private readonly RolloutTimer _clock;
    private readonly Histogram<double> _duration;
    private readonly Counter<double> _refusals;
    private DisruptionBlocker _refusing;

    public RolloutMetrics(Meter meter, RolloutDecisionStore progress, Func<bool> leads, TimeProvider time)
    {
        _progress = progress;
        _leads = leads;
        _clock = new RolloutTimer(time);
        _duration = Duration.CreateHistogram(meter, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600);
        _refusals = Refusals.CreateCounter(meter);
        Phase.Observe(meter, () =>
            leads() && PhaseOf(progress.Step) is { } now ? Phases.Select(phase => Phase.Of(phase == now ? 1 : 0, phase)) : []
        );
        Started.Observe(meter, () => leads() ? _clock.Started?.ToUnixTimeSeconds() : null);
        progress.Subscribe(Decided);
    }

    /// <summary>All metric definitions of this class, for the generated metrics reference.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } = [Phase, Started, Duration, Refusals];

    internal static string? PhaseOf(RolloutStep? step) =>
        step switch
        {
            RolloutStep.Settled => "settled",
            RolloutStep.SetNodeTargetRevision => "moving",
            RolloutStep.Wait { Refusal: not DisruptionBlocker.None } => "gated",
            RolloutStep.Wait => "waiting",
            RolloutStep.Paused => "paused",
            RolloutStep.Stopped => "stopped",
            _ => null,
        };

    private void Decided()
    {
        if (_progress.Step is not { } step)
            return;

        if (!_leads())
        {
            _clock.Forget();
            return;
        }

        if (_clock.Decided(step) is { } ended)
            _duration.Record(ended.Took.TotalSeconds, Duration.Tags(ended.Result));

        var rule = step is RolloutStep.Wait wait ? wait.Refusal : DisruptionBlocker.None;
        if (rule != _refusing && rule != DisruptionBlocker.None)
            _refusals.Add(1, Refusals.Tags($"{rule}"));

        _refusing = rule;
    }
}
