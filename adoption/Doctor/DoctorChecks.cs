namespace Cpctl.Adoption.Doctor;

/// <summary>The names of the checks of <c>cpctl doctor</c>. Scripts depend on them.</summary>
public static class DoctorChecks
{
    public const string Certificates = "certificates";
    public const string EtcdMembers = "etcd-members";
    public const string EtcdAlarms = "etcd-alarms";
    public const string EtcdSize = "etcd-size";
    public const string EtcdFragmentation = "etcd-fragmentation";
    public const string EtcdDisk = "etcd-disk";
    public const string EtcdRelease = "etcd-release";
    public const string Api = "api";
    public const string Components = "components";
    public const string Manifests = "manifests";
    public const string Flags = "flags";
    public const string VersionSkew = "version-skew";
    public const string RemovedApis = "removed-apis";
    public const string Encryption = "encryption";
    public const string Backup = "backup";

    public static IReadOnlyList<string> All { get; } =
    [
        Certificates,
        EtcdMembers,
        EtcdAlarms,
        EtcdSize,
        EtcdFragmentation,
        EtcdDisk,
        EtcdRelease,
        Api,
        Components,
        Manifests,
        Flags,
        VersionSkew,
        RemovedApis,
        Encryption,
        Backup,
    ];
}
