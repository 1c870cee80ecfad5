using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Client;

namespace Cpctl.Cluster.Status;

/// <summary>Decides whether all etcd members hold the same data.</summary>
internal static class EtcdConsistentRule
{
    /// <summary>
    /// The age at which the last comparison of the etcd members' data is stale. It is long enough that one failed comparison, followed by a
    /// slow one, does not make the result stale.
    /// </summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(25);

    public static ConditionResult Decide(StatusInputs inputs)
    {
        if (inputs.ControlPlane.Status?.Etcd is not { } etcd)
            return NotCompared("the members have not been compared yet");

        if (etcd.Alarms.Any(alarm => alarm.Kind == nameof(EtcdAlarmKind.Corrupt)))
        {
            return ConditionResult.False(
                ConditionTypes.EtcdConsistent,
                ConditionReasons.CorruptAlarm,
                "etcd has found that members differ and raised the alarm Corrupt: "
                    + "it rejects writes until you replace the wrong member with `cpctl etcd repair` on a control-plane node"
            );
        }

        if (EtcdMismatchMessage.Text(etcd) is { } difference)
            return ConditionResult.False(ConditionTypes.EtcdConsistent, ConditionReasons.EtcdContentDiffers, difference);

        var uncomparedSince = etcd.Comparison is null ? UnknownSince(inputs.ControlPlane.Status) : etcd.Comparison.CheckedAt;
        if (uncomparedSince is { } since && inputs.Now - since >= Lifetime)
        {
            return new ConditionResult(
                ConditionTypes.EtcdConsistent,
                ConditionStatus.Unknown,
                ConditionReasons.ComparisonOutdated,
                $"etcd's members have not been compared since {Rfc3339.Seconds(since)} "
                    + "(the notices and the log of cpctl-operator on the node of etcd's leader show why)"
            );
        }

        return etcd.Comparison is not { } comparison ? NotCompared("the members have not been compared yet")
            : EtcdMismatchMessage.NotCompared(etcd) is { Count: > 0 } missing
                ? NotCompared(
                    $"{string.Join(", ", missing)} could not be compared; "
                        + $"{string.Join(", ", comparison.Compared)} hold the same keys at revision {comparison.Revision}"
                )
            : ConditionResult.True(ConditionTypes.EtcdConsistent, ConditionReasons.AsExpected, "all members hold the same keys");
    }

    private static DateTimeOffset? UnknownSince(ControlPlaneStatus status) =>
        status
            .Conditions.FirstOrDefault(condition => condition is { Type: ConditionTypes.EtcdConsistent, Status: ConditionStatus.Unknown })
            ?.LastTransitionTime;

    private static ConditionResult NotCompared(string message) =>
        new(ConditionTypes.EtcdConsistent, ConditionStatus.Unknown, ConditionReasons.NotCompared, message);
}
