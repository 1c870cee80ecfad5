using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.Pki.Signers;

namespace Cpctl.Recovery.Tests;

/// <summary>Builds the parts of a cluster whose etcd is led by member 1, cp1.</summary>
internal static class SampleCluster
{
    public static SignerSet NewSigners() => SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.9:6443" }, TimeProvider.System);

    public static ControlPlaneNode Node(string name, string ip = "", string role = NodeRoles.ControlPlane) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = new ControlPlaneNodeSpec { Role = role, Ip = ip },
        };

    public static EtcdClusterStatus EtcdOfThree(string? unhealthy) =>
        new()
        {
            Members =
            [
                .. new[] { "cp1", "cp2", "cp3" }.Select(name => new EtcdMemberStatus
                {
                    Name = name,
                    Healthy = name != unhealthy,
                    IsLeader = name == "cp1",
                }),
            ],
        };

    public static ObservedMember Leader(string name = "cp1", long databaseSize = 1000) =>
        new(
            new EtcdMemberListEntry(1, name, ["https://10.0.0.1:2380"], ["https://10.0.0.1:2379"], false),
            new MemberStatus(1, 1, "3.5.30", databaseSize, 900, 1, 2, 9, 9, false, 8, []),
            true,
            null
        );

    public static ClusterView View(params ObservedMember[] members) =>
        new()
        {
            ClusterId = 1,
            IsLinearizable = true,
            Members = members,
        };

    public static EtcdBackup Backup(string name, EtcdBackupStatus status) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name },
            Status = status,
        };

    /// <summary>A backup that has begun, and is verified unless it failed or still runs.</summary>
    /// <param name="scheduled">When the schedule created it; null for one that was requested.</param>
    public static EtcdBackup Attempt(
        string name,
        string phase,
        DateTimeOffset started,
        string? node = null,
        DateTimeOffset? scheduled = null
    ) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name, CreationTimestamp = scheduled },
            Spec = new EtcdBackupSpec { ScheduledFor = scheduled },
            Status = new EtcdBackupStatus
            {
                Phase = phase,
                Node = node,
                Verified = phase is not (BackupPhases.Failed or BackupPhases.Running),
                StartedAt = started,
            },
        };
}
