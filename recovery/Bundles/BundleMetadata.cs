using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Text;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// The unencrypted metadata file, NAME.json, beside a backup bundle. It is written after the bundle was read back, so a bundle that has
/// this file was intact when stored; the SHA-256 shows whether it still is.
/// </summary>
public sealed record BundleMetadata
{
    /// <summary>The suffix that turns a backup bundle's file name into that of its metadata file.</summary>
    public const string Suffix = ".json";

    /// <summary>The prefix of the signed bytes, so that a metadata file's signature is invalid for other types of document.</summary>
    internal const string SignedAs = "cpctl.dev/bundle-record/v1";

    private const string Prefix = "cpctl-";

    /// <summary>The backup bundle's file name at the backup destination.</summary>
    public required string File { get; init; }

    public required long SizeBytes { get; init; }

    /// <summary>The size of the etcd snapshot, which may exceed that of a compressed bundle. Null in older metadata files.</summary>
    public long? SnapshotBytes { get; init; }

    /// <summary>The SHA-256 of the backup bundle's file, in lower-case hexadecimal.</summary>
    public required string Sha256 { get; init; }

    /// <summary>When the backup's etcd snapshot was requested.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>When the stored bundle was read back and verified.</summary>
    public required DateTimeOffset VerifiedAt { get; init; }

    /// <summary>The id that cpctl gave the backed-up cluster.</summary>
    public required Guid Cluster { get; init; }

    /// <summary>The etcd cluster id in hexadecimal, which changes with every restore. Null in older metadata files.</summary>
    public string? EtcdClusterId { get; init; }

    /// <summary>The cluster's epoch, which counts its bootstraps, restores and recoveries. Null in older metadata files.</summary>
    public long? Epoch { get; init; }

    /// <summary>See <see cref="BundleClusterIdentity.Kubernetes"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Kubernetes { get; init; }

    public required string Node { get; init; }

    public required long Revision { get; init; }

    /// <summary>The snapshot's hash, as `etcdutl snapshot status` prints it.</summary>
    public required string Hash { get; init; }

    /// <summary>The number of keys in the snapshot, as `etcdutl snapshot status` prints it.</summary>
    public required long TotalKeys { get; init; }

    public required bool Encrypted { get; init; }

    /// <summary>A hash of the bundle's age recipients (<see cref="DigestOf"/>); null in older metadata files.</summary>
    public string? Recipients { get; init; }

    /// <summary>A hash that shows whether two sets of recipients are the same, without naming them.</summary>
    internal static string DigestOf(IEnumerable<AgeRecipient> recipients) =>
        Convert.ToHexStringLower(
            SHA256.HashData(
                Encoding.UTF8.GetBytes(string.Join(' ', recipients.Select(one => one.ToString()).Order(StringComparer.Ordinal)))
            )
        );

    /// <summary>Whether both bundles come from the same etcd cluster. A restored cluster counts as a different one.</summary>
    public bool IsOfTheSameEtcd(BundleMetadata other) =>
        Cluster == other.Cluster && EtcdClusterId is { } id && id == other.EtcdClusterId && Epoch == other.Epoch;

    /// <summary>
    /// Describes how this metadata differs from its bundle's manifest; null if they match. Older metadata lacks some fields.
    /// </summary>
    internal string? Mismatch(BundleManifest made) =>
        (Revision, Cluster, EtcdClusterId ?? made.Cluster.EtcdClusterId, Epoch ?? made.Cluster.Epoch, CreatedAt)
        != (made.Snapshot.Revision, made.Cluster.Id, made.Cluster.EtcdClusterId, made.Cluster.Epoch, made.CreatedAt)
            ? $"it has revision {made.Snapshot.Revision} of etcd {made.Cluster.EtcdClusterId} "
                + $"and was made {Rfc3339.Seconds(made.CreatedAt)} in epoch {made.Cluster.Epoch ?? 1}, unlike its record"
            : null;

    /// <summary>Builds the file name of a backup bundle, which sorts by time and includes the node's name.</summary>
    internal static string NameOf(DateTimeOffset moment, string node, bool encrypted, bool compressed = false) =>
        $"{Prefix}{CompactTime.Seconds(moment)}-{node}{ExtensionOf(encrypted, compressed)}";

    internal static string ExtensionOf(bool encrypted, bool compressed) => $".tar{(compressed ? ".zst" : "")}{(encrypted ? ".age" : "")}";

    /// <summary>Whether the name has the form that cpctl generates for bundles.</summary>
    public static bool IsBundleName(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal)
        && name.Split('.') is [.., "tar"] or [.., "tar", "age" or "zst"] or [.., "tar", "zst", "age"];

    internal byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, BundleJson.Default.BundleMetadata);

    /// <returns>Null if the JSON is not a bundle's metadata.</returns>
    public static BundleMetadata? TryParse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, BundleJson.Default.BundleMetadata);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A backup bundle found at a backup destination, with its metadata if it has any.</summary>
/// <param name="SizeBytes">The actual size at the destination.</param>
/// <param name="Record">The bundle's metadata; null if the bundle was never verified, or its metadata file is lost.</param>
public sealed record StoredBundle(string Name, long SizeBytes, BundleMetadata? Record)
{
    /// <summary>Whether the bundle was read back when stored and still has the recorded size.</summary>
    public bool IsVerified => Record is { } record && record.SizeBytes == SizeBytes;

    /// <summary>The content of the backup's metadata file as stored, with its signatures.</summary>
    internal byte[]? RecordJson { get; init; }

    /// <summary>
    /// Whether a trusted CA of the given cluster signed the backup's metadata file. Earlier releases did not sign these files.
    /// </summary>
    public bool IsSignedBy(SignerSet own) =>
        RecordJson is { } json
        && Record?.Cluster == own.ClusterId
        && SignedJson.TryParse(json, BundleMetadata.SignedAs)?.IsSignedBy(own.Cluster.Trusted.Select(authority => authority.Certificate))
            == true;
}
