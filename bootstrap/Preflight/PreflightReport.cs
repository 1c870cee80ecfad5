using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight.Checks;

namespace Cpctl.Bootstrap.Preflight;

public sealed record PreflightReport(IReadOnlyList<Finding> Findings)
{
    /// <summary>The preflight findings that do not block the command, including those of checks that could not run.</summary>
    public IEnumerable<Finding> Warnings => Findings.Where(finding => !finding.IsError);

    public IReadOnlyList<Finding> Blocking => [.. Findings.Where(finding => finding.IsError)];

    /// <summary>
    /// The exit code for the findings: 0 when none blocks the command, 3 when the command would harm existing data, and 1 otherwise.
    /// </summary>
    public ExitCode Code =>
        Blocking.Count == 0 ? ExitCode.Done
        : Blocking.Any(finding => finding.Severity == Severity.Harm) ? ExitCode.Refused
        : ExitCode.Failed;

    /// <summary>Names of the checks whose findings <c>cpctl preflight --fix</c> can correct.</summary>
    public IReadOnlyList<string> Fixable =>
        [
            .. PreflightCatalog
                .All.Where(check => check.Fix is not null && Findings.Any(finding => finding.Check == check.Name && !finding.IsManual))
                .Select(check => check.Name),
        ];

    /// <summary>Downgrades the errors of the named checks to warnings, except findings of severity Harm (data is at risk).</summary>
    internal PreflightReport Ignoring(IReadOnlyList<string> names) =>
        new([
            .. Findings.Select(finding =>
                finding.Severity == Severity.Error && names.Contains(finding.Check, StringComparer.Ordinal)
                    ? finding with
                    {
                        Severity = Severity.Warning,
                        IsIgnored = true,
                    }
                    : finding
            ),
        ]);

    /// <summary>
    /// If the machine is already a node, keeps only that finding: its used ports and existing files are consequences of it.
    /// </summary>
    internal PreflightReport RootCauseOnly() =>
        Findings.Any(finding => finding.Check == ExistingClusterMembershipCheck.Definition.Name)
            ? new([.. Findings.Where(finding => finding.Check == ExistingClusterMembershipCheck.Definition.Name)])
            : this;

    /// <exception cref="CpctlException">Lists every blocking finding with its remedy. The exit code is 3 (refused) if the command would
    /// harm existing data, and 1 (failed) otherwise.</exception>
    public void ThrowIfBlocked()
    {
        var blocking = Blocking;
        if (blocking.Count == 0)
            return;
        var fixable = Fixable.Intersect(blocking.Select(finding => finding.Check)).ToList();
        throw new CpctlException(
            Code,
            blocking.Count == 1 ? "this machine is not ready: 1 problem" : $"this machine is not ready: {blocking.Count} problems",
            string.Join(
                '\n',
                blocking.Select((finding, index) => $"{index + 1}. {finding.Check}: {finding.What}\n   do: {finding.Remedy}")
            ),
            (fixable.Count == 0 ? "" : $"`cpctl preflight --fix` corrects {string.Join(", ", fixable)}. ")
                + "Correct the listed problems, then run the same command again. Nothing was changed."
        );
    }
}
