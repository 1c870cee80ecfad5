using Cpctl.Api.Contract.Checks;

namespace Cpctl.Updates.Verification;

/// <summary>What a check found: a <see cref="CheckResult"/> without name and time.</summary>
internal sealed record CheckFindings(CheckOutcome Outcome, string Detail, IReadOnlyList<Finding> Problems)
{
    /// <summary>Creates a verdict, which is Failed if there are problems and Passed otherwise.</summary>
    public static CheckFindings Of(string detail, params IReadOnlyList<Finding> problems) =>
        new(problems.Count == 0 ? CheckOutcome.Passed : CheckOutcome.Failed, detail, problems);

    public static CheckFindings Failed(string what, string remedy) => Of("", Finding.Error(what, remedy));

    public static CheckFindings Skipped(string why) => new(CheckOutcome.Skipped, why, []);
}
