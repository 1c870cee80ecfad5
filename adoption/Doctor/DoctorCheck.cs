using Cpctl.Api.Contract.Checks;

namespace Cpctl.Adoption.Doctor;

/// <summary>
/// A check of <c>cpctl doctor</c>: a pure function of what the command has read. The remedies that a check suggests never quote text from
/// the cluster, because users paste the suggested commands into a shell.
/// </summary>
internal sealed class DoctorCheck(string name, string finds, Func<DoctorObservations, IEnumerable<Finding>> run)
    : NamedCheck<DoctorObservations>(name, finds)
{
    public static Finding Unchecked(string? why) =>
        new(Severity.Unchecked, null, $"not checked: {why}", "Remove the cause, and run `cpctl doctor` again.");

    public IReadOnlyList<Finding> Run(DoctorObservations facts) => AppliesTo(facts) ? Named(run(facts)) : [];
}
