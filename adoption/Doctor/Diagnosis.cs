namespace Cpctl.Adoption.Doctor;

/// <summary>Applies every rule to the facts. Pure.</summary>
internal static class Diagnosis
{
    /// <param name="ignored">The checks whose findings become notices.</param>
    public static DoctorReport Of(DoctorFacts facts, IReadOnlyCollection<string> ignored)
    {
        DoctorFinding[] findings =
        [
            .. CertificateRules.Of(facts),
            .. EtcdMemberRules.Of(facts),
            .. EtcdStorageRules.Of(facts),
            .. ComponentRules.Of(facts),
            .. FlagRule.Of(facts),
            .. VersionRules.Of(facts),
            .. ProtectionRules.Of(facts),
        ];
        return new DoctorReport(
            facts.Node.Name,
            facts.Node.Kubeadm is null ? "cpctl" : "kubeadm",
            [
                .. findings
                    .Select(one => ignored.Contains(one.Check, StringComparer.Ordinal) ? one with { Severity = Severity.Notice } : one)
                    .Distinct()
                    .OrderBy(one => one.Severity),
            ]
        );
    }
}
