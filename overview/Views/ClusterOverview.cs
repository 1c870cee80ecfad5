using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.History;
using Cpctl.Cluster.Status;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Overview.Views;

/// <summary>Everything that the terminal view and the web page show about a cluster. page/picture.ts mirrors these types.</summary>
public sealed record ClusterOverview
{
    public required StatusReport Status { get; init; }

    public required RolloutReport Rollout { get; init; }

    public IReadOnlyList<HistoryEntry> History { get; init; } = [];

    public IReadOnlyList<RevisionView> Revisions { get; init; } = [];

    public IReadOnlyList<NodePoolView> Pools { get; init; } = [];

    public string? VirtualAddress { get; init; }

    public string? AddressHolder { get; init; }

    public long QuotaBytes { get; init; }

    /// <summary>The size of the etcd database on each control-plane node.</summary>
    public IReadOnlyDictionary<string, long> DatabaseBytes { get; init; } = new Dictionary<string, long>(StringComparer.Ordinal);

    /// <summary>For each certificate name, the certificate that expires first on any node. Ordered by expiry.</summary>
    public IReadOnlyList<CertificateView> Certificates { get; init; } = [];

    /// <summary>The state of the backups; null without spec.backup.</summary>
    public BackupsView? Backups { get; init; }

    /// <summary>The sections of the overview that can't be shown, each with the reason.</summary>
    public IReadOnlyList<string> Hidden { get; init; } = [];
}

/// <summary>The latest view of the cluster, and whether it is still current.</summary>
/// <param name="Picture">The view; null until the API has answered once.</param>
/// <param name="At">When the API last confirmed the view.</param>
/// <param name="Lost">Why the view is stale; null while it is current.</param>
public sealed record OverviewSnapshot(ClusterOverview? Picture, DateTimeOffset? At, string? Lost);

/// <param name="Diff">
/// The diff from the previous revision, as <c>cpctl rollout diff</c> prints it; null for the oldest kept revision.
/// </param>
public sealed record RevisionView(long Number, IReadOnlyList<string> Changes, string? Diff);

/// <param name="Name">The NodePool's name; null for the group of workers that are in no pool.</param>
/// <param name="Applied">The NodePool's status condition; null if it has none.</param>
public sealed record NodePoolView(string? Name, Condition? Applied, IReadOnlyList<WorkerView> Workers);

/// <param name="Ready">Whether the worker's Node is Ready; null if the user may not read Nodes.</param>
/// <param name="Note">What is unusual about the worker, compared with an idle, healthy one.</param>
public sealed record WorkerView(string Name, bool? Ready, string? Kubelet, string? Note);

public sealed record CertificateView(string Name, string Node, DateTimeOffset? NotBefore, DateTimeOffset NotAfter, DateTimeOffset? RenewAt);

/// <param name="NewestAt">When the newest verified backup was made.</param>
/// <param name="StoredAt">The time up to which the continuous backup has stored all writes.</param>
public sealed record BackupsView(
    DateTimeOffset? NewestAt,
    DateTimeOffset? NextAt,
    DateTimeOffset? StoredAt,
    bool IsEncrypted,
    IReadOnlyList<BackupBundleView> Bundles,
    IReadOnlyList<RestorableRangeView> Spans
);

/// <param name="Source">The argument for <c>cpctl restore</c>; null if the backup has not succeeded.</param>
public sealed record BackupBundleView(
    string Name,
    DateTimeOffset At,
    string Phase,
    string? Message,
    string? Source,
    string? Node,
    RestoreDrillResult? Drill
);

/// <summary>A time range in which the cluster can be restored to any point from one destination.</summary>
public sealed record RestorableRangeView(string Source, string Node, DateTimeOffset From, DateTimeOffset Until);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(OverviewSnapshot))]
internal sealed partial class OverviewJson : JsonSerializerContext;
