using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Status;

/// <summary>Decides the Degraded condition, which lists every problem that will not resolve itself, with its remedy.</summary>
internal static class DegradedConditionRule
{
    public static ConditionResult Decide(StatusInputs inputs)
    {
        (string Reason, string Message)[] problems =
        [
            .. NodeProblemRules.Problems(inputs),
            .. Clocks(inputs),
            .. EtcdProblemRules.Problems(
                inputs.ControlPlane.Status?.Etcd,
                inputs.Nodes.Select(node => node.Metadata.Name!).ToHashSet(StringComparer.Ordinal)
            ),
            .. NodeProblemRules.Certificates(inputs),
            .. inputs.Rules.SelectMany(rule => rule.Problems(inputs.ControlPlane, inputs.Now)),
            .. RepeatedFailureRules.Problems(inputs.Nodes.Concat(inputs.Workers), inputs.Now),
        ];
        return problems.Length == 0
            ? ConditionResult.False(ConditionTypes.Degraded, ConditionReasons.AsExpected, "no lasting problems")
            : ConditionResult.True(
                ConditionTypes.Degraded,
                problems[0].Reason,
                string.Join("; ", problems.Select(ProblemRemediationHints.Complete))
            );
    }

    private static IEnumerable<(string, string)> Clocks(StatusInputs inputs) =>
        from node in inputs.Nodes
        let offset = inputs.ClockOffset(node.Metadata.Name!)
        where offset is not null
        select (
            ConditionReasons.ClockDiffers,
            $"the clock of {node.Metadata.Name} is {offset.Value.Duration().TotalMinutes:0} minutes "
                + $"{(offset.Value > TimeSpan.Zero ? "ahead of" : "behind")} the clock of the leading operator: one of the two is wrong"
        );
}
