using Cpctl.Api.Contract.Checks;

namespace Cpctl.Adoption.Doctor;

/// <summary>Applies every check to the facts. Pure.</summary>
internal static class DoctorCheckRunner
{
    public static DoctorReport Of(DoctorObservations facts, IReadOnlyCollection<string> ignored) =>
        Report(facts.Node.Name, facts.Node.Kubeadm is not null, DoctorChecks.Definitions.SelectMany(check => check.Run(facts)), ignored);

    /// <param name="ignored">The checks whose findings are downgraded to notices.</param>
    public static DoctorReport Report(string node, bool isKubeadm, IEnumerable<Finding> found, IReadOnlyCollection<string> ignored)
    {
        var findings = found
            .Select(one => ignored.Contains(one.Check, StringComparer.Ordinal) ? one with { Severity = Severity.Notice } : one)
            .Distinct()
            .OrderBy(one => one.Severity);
        return new DoctorReport(node, isKubeadm ? "kubeadm" : "cpctl", [.. findings]);
    }
}
