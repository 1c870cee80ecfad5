using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;

namespace Cpctl.Adoption.Doctor;

/// <summary>What <c>cpctl doctor</c> shows.</summary>
/// <param name="Installer">"kubeadm" or "cpctl".</param>
/// <param name="Findings">The worst first.</param>
public sealed record DoctorReport(string Node, string Installer, IReadOnlyList<Finding> Findings)
{
    public ExitCode ExitCode =>
        Findings.Select(finding => finding.Severity).DefaultIfEmpty(Severity.Notice).Min() switch
        {
            Severity.Notice => ExitCode.Done,
            Severity.Unchecked => ExitCode.Unreachable,
            _ => ExitCode.Failed,
        };
}
