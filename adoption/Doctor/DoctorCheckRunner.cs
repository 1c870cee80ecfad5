using Cpctl.Api.Contract.Checks;

namespace Cpctl.Adoption.Doctor;

/// <summary>Applies every check to the facts. Pure.</summary>
internal static class DoctorCheckRunner
{
    /// <param name="ignored">The checks whose findings are downgraded to notices.</param>
    public static DoctorReport Of(DoctorObservations facts, IReadOnlyCollection<string> ignored)
    {
        var findings = DoctorChecks
            .Definitions.SelectMany(check => check.Run(facts))
            .Select(one => ignored.Contains(one.Check, StringComparer.Ordinal) ? one with { Severity = Severity.Notice } : one)
            .Distinct()
            .OrderBy(one => one.Severity);
        return new DoctorReport(facts.Node.Name, facts.Node.Kubeadm is null ? "cpctl" : "kubeadm", [.. findings]);
    }
}
