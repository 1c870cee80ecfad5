namespace Cpctl.Adoption.Doctor;

/// <summary>Every check of <c>cpctl doctor</c>, in the order in which findings of the same severity are shown.</summary>
public static class DoctorChecks
{
    internal static IReadOnlyList<DoctorCheck> Definitions { get; } =
    [
        MachineRules.Kubelet,
        MachineRules.Address,
        MachineRules.Host,
        CertificateRules.Certificates,
        CsrAndApiServiceRules.CertificateRequests,
        EtcdMemberRules.EtcdMembers,
        EtcdMemberRules.EtcdAlarms,
        EtcdStorageRules.EtcdSize,
        EtcdStorageRules.EtcdFragmentation,
        EtcdStorageRules.EtcdDisk,
        EtcdStorageRules.EtcdRelease,
        ComponentHealthRules.Api,
        CsrAndApiServiceRules.ApiServices,
        ComponentHealthRules.Components,
        ComponentHealthRules.Manifests,
        FlagDriftRule.Flags,
        VersionCompatibilityRules.VersionSkew,
        VersionCompatibilityRules.RemovedApis,
        DataProtectionRules.Encryption,
        DataProtectionRules.Backup,
    ];

    /// <summary>The names of the checks. Scripts depend on them.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Definitions.Select(check => check.Name)];
}
