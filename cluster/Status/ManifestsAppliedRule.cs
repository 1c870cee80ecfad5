using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Manifests;

namespace Cpctl.Cluster.Status;

/// <summary>Decides the ManifestsApplied condition, which is absent without manifests and never degrades the control plane.</summary>
/// <param name="lastReport">Returns the result of the last reconciliation of manifests; null before this operator's first.</param>
public sealed class ManifestsAppliedRule(Func<ManifestReconcileResult?> lastReport) : IConditionRule
{
    /// <summary>The maximum number of problems in the message; the operator's log has all of them.</summary>
    private const int MaxListed = 3;

    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now)
    {
        if (lastReport() is not { } report)
            return Before(controlPlane);
        var keptSets = string.Concat(report.KeptSets.Select(set => $"; {set.What}: {set.Remedy}"));
        if (report.Problems.Count > 0)
        {
            var waiting = report.Waiting.Count == 0 ? "" : $"; in no set any more, but kept until then: {NameList.Of(report.Waiting)}";
            var more =
                report.Problems.Count > MaxListed
                    ? $"; and {report.Problems.Count - MaxListed} more, which the log of the leading operator lists"
                    : "";
            return ConditionResult.False(
                ConditionTypes.ManifestsApplied,
                ConditionReasons.ManifestsRefused,
                string.Join("; ", report.Problems.Take(MaxListed)) + more + waiting + keptSets
            );
        }

        var held = report.Held.Count == 0 ? "" : $" ({report.Held.Count} changes wait; `cpctl rollout status` says why)";
        var applied = $"{report.Applied} objects of {report.Sets} sets are applied{held}";
        var kept =
            report.Kept.Count == 0
                ? ""
                : $"; in no set any more, but kept because others may need them or their data: {string.Join(", ", report.Kept)}"
                    + $"; delete them with kubectl, or remove their label {ManifestApplyPreparer.Label}";
        kept += keptSets;
        if (report.Stopped.Count > 0)
        {
            return ConditionResult.True(
                ConditionTypes.ManifestsApplied,
                ConditionReasons.NoPods,
                $"{applied}, but {string.Join("; ", report.Stopped.Take(MaxListed))}; "
                    + $"`kubectl describe` and `kubectl logs` of the pods show why{kept}"
            );
        }

        return (report.Sets, kept.Length) switch
        {
            (0, 0) => null,
            (_, 0) => ConditionResult.True(ConditionTypes.ManifestsApplied, ConditionReasons.AsExpected, applied),
            _ => ConditionResult.True(ConditionTypes.ManifestsApplied, ConditionReasons.ObjectsKept, applied + kept),
        };
    }

    /// <summary>
    /// One notice for each manifest set that was removed from the spec but whose objects are kept. A newly elected operator keeps its
    /// predecessor's notices until it has applied the manifests itself.
    /// </summary>
    public IEnumerable<(string Reason, string Message)> Notices(ControlPlane controlPlane, DateTimeOffset now) =>
        lastReport()?.KeptSets.Select(set => (NoticeReasons.SetKept, $"{set.What} ({set.Remedy})"))
        ?? (controlPlane.Status?.Notices ?? []).Where(one => one.Reason == NoticeReasons.SetKept).Select(one => (one.Reason, one.Message));

    /// <summary>
    /// The ManifestsApplied condition that the previous leading operator wrote, which a new leader repeats until it has applied the
    /// manifests itself.
    /// </summary>
    private static ConditionResult? Before(ControlPlane controlPlane)
    {
        var previous = controlPlane.Status?.Conditions.FirstOrDefault(condition => condition.Type == ConditionTypes.ManifestsApplied);
        return previous is { Reason: not ConditionReasons.OperatorSilent }
                ? new ConditionResult(previous.Type, previous.Status, previous.Reason ?? "", previous.Message ?? "")
            : controlPlane.Spec.Manifests.Count == 0 ? null
            : new ConditionResult(
                ConditionTypes.ManifestsApplied,
                ConditionStatus.Unknown,
                ConditionReasons.Starting,
                "the operator has not applied them yet"
            );
    }
}
