using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Updates.Automatic;

/// <summary>Metrics of updates, served by the leading operator. Conditions report whether an update is available or blocked.</summary>
public static class UpdateMetrics
{
    private static readonly MetricDefinition LastLook = new(
        "cpctl_updates_last_look_timestamp_seconds",
        MetricKind.Gauge,
        "When the operator last accepted an index of releases; before the first, since when it looks for one. Absent without spec.updates."
    );

    private static readonly MetricDefinition MissingFixes = new(
        "cpctl_updates_missing_security_fixes",
        MetricKind.Gauge,
        "Vulnerabilities of the running versions that a later patch release corrects."
    );

    private static readonly MetricDefinition TrialStart = new(
        "cpctl_upgrade_trial_start_timestamp_seconds",
        MetricKind.Gauge,
        "When the trial of a minor upgrade began. Absent unless a trial can still be committed or undone."
    );

    /// <summary>All definitions, for the generated metrics reference.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } = [LastLook, MissingFixes, TrialStart];

    /// <param name="controlPlanes">Supplies status.updates.</param>
    /// <param name="leads">Whether this operator is the leader. Only the leader serves these metrics.</param>
    public static void Observe(Meter meter, Informer<ControlPlane> controlPlanes, Func<bool> leads)
    {
        UpdatesStatus? Reported() => leads() && controlPlanes.List() is [var one, ..] ? one.Status?.Updates : null;
        LastLook.Observe(meter, () => Reported()?.LastLookAt?.ToUnixTimeSeconds());
        MissingFixes.Observe(meter, () => Reported()?.MissingSecurityFixes.Count);
        TrialStart.Observe(meter, () => leads() && controlPlanes.List() is [var cluster, ..] ? TrialStartOf(cluster) : null);
    }

    private static long? TrialStartOf(ControlPlane cluster) =>
        cluster.Status?.Upgrade?.Trial is { IsOpen: true } trial ? trial.StartedAt?.ToUnixTimeSeconds() : null;
}
