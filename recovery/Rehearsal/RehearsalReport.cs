using Cpctl.Api.Contract.Resources;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>How a new release treats a copy of the cluster's data differently from the present release.</summary>
/// <param name="Findings">The differences, with the harmful ones first.</param>
/// <param name="NotRehearsed">What the rehearsal says nothing about.</param>
public sealed record RehearsalReport(
    string From,
    string Version,
    IReadOnlyList<RehearsalFinding> Findings,
    IReadOnlyList<string> NotRehearsed
)
{
    public bool IsHarmful => Findings.Any(finding => finding.Harmful);
}
