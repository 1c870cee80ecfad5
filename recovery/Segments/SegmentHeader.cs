using System.Globalization;
using System.Text.Json.Serialization;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Segments;

/// <summary>
/// The first line of a segment. It is signed by the cluster CA but not encrypted, so that another node can continue the backup.
/// </summary>
internal sealed record SegmentHeader
{
    /// <summary>Segments of a newer format are refused.</summary>
    public const int NewestFormat = 1;

    /// <summary>The prefix of the signed bytes, so that a segment's signature is invalid for other types of document.</summary>
    public const string SignedAs = "cpctl.dev/segment/v1";

    public required int FormatVersion { get; init; }

    public required EtcdLineage History { get; init; }

    public required string Node { get; init; }

    /// <summary>The etcd revision after which the segment's changes start.</summary>
    public required long After { get; init; }

    /// <summary>The last etcd revision that the segment covers, even if it changed only keys in <see cref="LeftOut"/>.</summary>
    public required long Last { get; init; }

    /// <summary>When the node that wrote the segment received the <see cref="Last"/> etcd revision.</summary>
    public required DateTimeOffset Until { get; init; }

    /// <summary>The SHA-256 of the previous segment's header line; null at the start of a chain.</summary>
    public required string? Previous { get; init; }

    /// <summary>The prefixes of the etcd keys whose changes the segment omits.</summary>
    public required IReadOnlyList<string> LeftOut { get; init; }

    public bool Encrypted { get; init; }

    /// <summary>The size of the body after decryption and decompression.</summary>
    public int PlainBytes { get; init; }

    /// <summary>The SHA-256 of the body as stored.</summary>
    public string Sha256 { get; init; } = "";
}

/// <summary>
/// Identifies the etcd cluster that a backup was taken from; the code also calls it a history. Every restore or recovery starts a new one,
/// and etcd revisions are comparable only within one.
/// </summary>
/// <param name="Cluster">The id that cpctl gave the cluster.</param>
/// <param name="EtcdClusterId">etcd's cluster id, in hexadecimal.</param>
internal sealed record EtcdLineage(Guid Cluster, string EtcdClusterId, long Epoch)
{
    /// <summary>The folder that holds this etcd cluster's segments at a destination.</summary>
    [JsonIgnore]
    public string Folder => string.Create(CultureInfo.InvariantCulture, $"segments-{EtcdClusterId}-{Epoch}");

    public string PathOf(SegmentName segment) => $"{Folder}/{segment}";

    /// <returns>Null if the name is not that of a folder of segments.</returns>
    public static EtcdLineage? OfFolder(Guid cluster, string folder) =>
        folder.Split('-') is [_, var id, var number]
        && id.All(char.IsAsciiHexDigit)
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
        && new EtcdLineage(cluster, id, epoch) is var history
        && history.Folder == folder
            ? history
            : null;

    /// <returns>Null for a bundle from an earlier cpctl release, which has no continuous backup segments.</returns>
    public static EtcdLineage? Of(BundleMetadata record) =>
        record is { EtcdClusterId: { } id, Epoch: { } epoch } && id.All(char.IsAsciiHexDigit) ? new(record.Cluster, id, epoch) : null;
}
