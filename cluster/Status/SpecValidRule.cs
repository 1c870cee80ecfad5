using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Status;

internal static class SpecValidRule
{
    public static ConditionResult Decide(StatusInputs inputs) =>
        inputs.Problems.Count == 0
            ? ConditionResult.True(
                ConditionTypes.SpecValid,
                ConditionReasons.AsExpected,
                string.Join("; ", ["the spec can be rendered", .. Notes(inputs)])
            )
            : ConditionResult.False(
                ConditionTypes.SpecValid,
                ConditionReasons.Invalid,
                string.Join(" ", inputs.Problems.Select(problem => problem.ToString()))
            );

    private static IEnumerable<string> Notes(StatusInputs inputs) =>
        ControlPlaneRules.Notes(inputs.ControlPlane.Spec).Select(note => $"{note.Path} {note.What}");
}
