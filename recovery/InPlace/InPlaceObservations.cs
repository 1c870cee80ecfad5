using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.InPlace;

/// <summary>The observed state of a running cluster and of the backup to restore.</summary>
internal sealed record InPlaceObservations
{
    public required Guid ClusterId { get; init; }

    /// <summary>This node's copy of the cluster's CAs, service-account keys and encryption keys.</summary>
    public required SignerSet Signers { get; init; }

    /// <summary>The current etcd revision.</summary>
    public required long Revision { get; init; }

    /// <summary>The etcd version on this node.</summary>
    public required string EtcdVersion { get; init; }

    /// <summary>The Kubernetes version in the current spec.</summary>
    public required string Version { get; init; }

    /// <summary>Whether this node's etcd member is a healthy voter.</summary>
    public required bool IsVoter { get; init; }

    /// <summary>The names of the other voting etcd members.</summary>
    public required IReadOnlyList<string> Others { get; init; }

    public required BundleManifest Manifest { get; init; }

    public required SignerSet BackupSigners { get; init; }

    /// <summary>The Kubernetes version in the backup's spec.</summary>
    public required string BackupVersion { get; init; }

    public required InPlaceBackupContent Content { get; init; }

    /// <summary>Describes a required KMS plugin that does not respond on this node; null if all respond.</summary>
    public string? MissingKms { get; init; }

    /// <summary>The bytes needed to build the restored etcd data beside the current data.</summary>
    public required long Needed { get; init; }

    /// <summary>The free bytes on the file system of etcd's data directory.</summary>
    public required long Free { get; init; }

    /// <summary>Bytes that are free on the file system of cpctl's state, which holds the restore's progress and archived files.</summary>
    public required long StateFree { get; init; }
}
