using Cpctl.Api.Contract.Checks;

namespace Cpctl.Updates.Verification;

/// <param name="Name">The check's name. It must not change: scripts read it, and automatic updates store it.</param>
/// <param name="Outcome">How it ended.</param>
/// <param name="Time">How long it took.</param>
/// <param name="Detail">What was found, as a clause.</param>
/// <param name="Problems">Empty unless the check failed. A problem that concerns one node names it in About.</param>
public sealed record CheckResult(string Name, CheckOutcome Outcome, TimeSpan Time, string Detail, IReadOnlyList<Finding> Problems);

public enum CheckOutcome
{
    Passed,
    Failed,

    /// <summary>The cluster lacks the feature that the check tests.</summary>
    Skipped,
}
