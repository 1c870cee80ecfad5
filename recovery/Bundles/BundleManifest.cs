using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Cpctl.Recovery.Bundles;

/// <summary>manifest.json, the first file of a backup bundle, which describes the other files.</summary>
public sealed record BundleManifest
{
    /// <summary>The format version of a bundle from a cluster that cpctl manages.</summary>
    public const int OwnFormat = 1;

    /// <summary>The format version of a bundle from a kubeadm cluster.</summary>
    public const int KubeadmFormat = 2;

    /// <summary>
    /// The format version of a bundle made during an upgrade's trial, while the upgrade can still be undone. It has the files of
    /// <see cref="OwnFormat"/>. The higher number makes an older cpctl refuse the bundle, because its restore would commit the upgrade.
    /// </summary>
    public const int TrialFormat = 3;

    /// <summary>Bundles of a newer format are refused.</summary>
    public const int NewestFormat = TrialFormat;

    /// <summary>The prefix of the signed bytes, so that a manifest's signature is invalid for other types of document.</summary>
    internal const string SignedAs = "cpctl.dev/bundle/v1";

    public required int FormatVersion { get; init; }

    /// <summary>When the backup's etcd snapshot was requested.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    public required string CpctlVersion { get; init; }

    public required BundleClusterIdentity Cluster { get; init; }

    public required BundleSnapshotMetadata Snapshot { get; init; }

    /// <summary>Details of the kubeadm cluster; null if the bundle is from a cluster that cpctl manages.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public KubeadmBackupMetadata? Kubeadm { get; init; }

    /// <summary>All other files of the bundle, in archive order.</summary>
    public required IReadOnlyList<BundleFile> Files { get; init; }
}

/// <param name="Id">The id that cpctl gave the cluster, as stored with its CAs and keys.</param>
/// <param name="Endpoint">Its control-plane endpoint, host:port.</param>
/// <param name="EtcdClusterId">etcd's cluster id in hexadecimal, which changes with every restore.</param>
/// <param name="Node">The node that made the bundle.</param>
/// <param name="Revision">The static pod revision that this node ran; null if it ran none yet.</param>
/// <param name="Epoch">Counts bootstraps, restores and recoveries of the cluster; null in cpctl 0.1 bundles that lack it.</param>
public sealed record BundleClusterIdentity(Guid Id, string Endpoint, string EtcdClusterId, string Node, long? Revision, long? Epoch = null)
{
    /// <summary>The Kubernetes release that the node ran, or emulated during an upgrade's trial period; null in older bundles.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Kubernetes { get; init; }

    /// <summary>The new Kubernetes release that the node ran during an upgrade that could still be undone; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TrialVersion { get; init; }
}

/// <summary>The manifest fields that only a bundle of a kubeadm cluster has.</summary>
/// <param name="LeftOut">The kubeadm settings that could not be translated into the bundle's ControlPlane, each with the reason.</param>
public sealed record KubeadmBackupMetadata(IReadOnlyList<string> LeftOut);

/// <param name="Path">The path in the archive, with forward slashes.</param>
/// <param name="Sha256">Hexadecimal, lower case.</param>
public sealed record BundleFile(string Path, long SizeBytes, string Sha256);

/// <summary>A file on disk that is to be written into a backup bundle.</summary>
/// <param name="Path">The path in the archive.</param>
/// <param name="Source">The path on disk.</param>
internal sealed record BundleInputFile(string Path, string Source)
{
    /// <exception cref="IOException">It can't be read.</exception>
    public async Task<BundleFile> DescribeAsync(CancellationToken cancellationToken)
    {
        await using var stream = File.OpenRead(Source);
        var hash = await SHA256.HashDataAsync(stream, cancellationToken);
        return new BundleFile(Path, stream.Length, Convert.ToHexStringLower(hash));
    }
}

/// <summary>Describes the etcd snapshot in a backup bundle: the member that sent it, its etcd revision, hash and key count.</summary>
/// <param name="Member">The member that sent it.</param>
/// <param name="EtcdVersion">That member's etcd version.</param>
/// <param name="Revision">The revision of the last write in the snapshot.</param>
/// <param name="Hash">The snapshot's hash, as `etcdutl snapshot status` prints it.</param>
/// <param name="TotalKeys">The number of keys, as `etcdutl snapshot status` prints it.</param>
/// <param name="Members">Names of etcd's members.</param>
public sealed record BundleSnapshotMetadata(
    string Member,
    string EtcdVersion,
    long Revision,
    string Hash,
    long TotalKeys,
    IReadOnlyList<string> Members
);

/// <summary>The paths of the files inside a backup bundle's archive.</summary>
internal static class BundleLayout
{
    public const string Manifest = "manifest.json";
    public const string Snapshot = "etcd/snapshot.db";

    /// <summary>The file with the cluster's CAs, service-account keys and encryption keys.</summary>
    public const string Signers = "signers.json";

    /// <summary>The file with the cluster's encryption keys in the API server's configuration format.</summary>
    public const string EncryptionConfig = "encryption/config.yaml";

    public const string NodeIdentity = "node.json";

    /// <summary>The file with the ControlPlane object that was derived from a kubeadm node's configuration.</summary>
    public const string ControlPlane = "controlplane.yaml";

    /// <summary>The folder with a kubeadm node's own files, each under its path on the node.</summary>
    public const string Kubeadm = "kubeadm/";

    /// <summary>A backup bundle's folder for the node's revision: its static pod manifests and component configuration files.</summary>
    public const string Revision = "revision/";

    /// <summary>
    /// The file in a backup bundle that holds the node's static pod revision as one document, as the operator published it.
    /// </summary>
    public const string PublishedRevision = "revision/revision.json";
}
