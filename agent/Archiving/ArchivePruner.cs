using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Events;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Launch;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Archiving;

/// <summary>
/// Prunes the node's archive (the directory of replaced etcd data and files) according to spec.archives. Removes one entry at a time,
/// decides afresh before each, and journals each removal.
/// </summary>
/// <param name="check">Returns the agent's latest report on the node's health. Pruning waits while it shows a problem.</param>
/// <param name="controlPlane">The last observed ControlPlane.</param>
/// <param name="report">Records an Event for this node.</param>
public sealed partial class ArchivePruner(
    NodePaths paths,
    Func<NodeReport?> check,
    Func<ControlPlane?> controlPlane,
    PhaseJournal journal,
    Action<EventContent> report,
    Meter meter,
    TimeProvider time,
    ILogger logger
) : IController
{
    /// <summary>The metric that counts the entries pruned from the node's archive directory.</summary>
    public static readonly MetricDefinition Removed = new(
        "cpctl_agent_archives_removed_total",
        MetricKind.Counter,
        "Archive entries that the agent removed as spec.archives says."
    );

    public static readonly MetricDefinition Bytes = new(
        "cpctl_agent_archive_bytes",
        MetricKind.Gauge,
        "Size of the node's archive, as last measured."
    );

    internal const string Phase = "archive";

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private readonly NodeArchiveStore _contents = new(paths);
    private readonly Counter<double> _removed = Removed.CreateCounter(meter);
    private long _bytes = -1;

    public string Name => "archive-keeper";

    /// <summary>The archive's size as last measured; null before the first measurement.</summary>
    public double? TotalBytes => Interlocked.Read(ref _bytes) is >= 0 and var bytes ? bytes : null;

    /// <summary>Measures the file system of a directory; replaced by tests.</summary>
    internal Func<string, FileSystemSpace> SpaceOf { get; init; } = FileSystemSpace.Of;

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time) { FirstPause = Interval, Limit = Interval }.RunAsync(Prune, Interval, cancellationToken);

    /// <summary>Removes all entries that may be pruned now.</summary>
    internal void Prune(CancellationToken cancellationToken)
    {
        try
        {
            while (_contents.HasUnfinishedRemovals || Next() is not null)
            {
                // Hold the lock for one entry only, so that a user's command is not locked out for long.
                using var only = NodeOperationLock.TryTake(paths);
                if (only is null)
                    return;
                _contents.FinishRemovals();
                if (Next() is not var (entry, reason))
                    return;
                cancellationToken.ThrowIfCancellationRequested();
                Remove(entry, reason);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            TrackedWorkAttempt.Fail(e);
            report(EventContent.Warning(EventReasons.StepFailed, $"the archive can't be pruned and will be retried: {e.Message}"));
        }
    }

    private (ArchivedEntry Entry, string Reason)? Next()
    {
        var entries = _contents.List();
        Interlocked.Exchange(ref _bytes, entries.Sum(entry => entry.Bytes));
        if (controlPlane()?.Spec.Archives is not { Prune: true } spec || Limits(spec) is not { } limits)
            return null;
        var now = time.GetUtcNow();
        var hasData = new DataDirectoryValidator(paths.EtcdDataDirectory).HasLog;
        if (ArchivePruneGuard.Of(check(), controlPlane(), hasData, Directory.Exists(paths.RecoveryDirectory), now) is not null)
            return null;
        var own = check()?.Node.Status?.Etcd;
        return
            AutomaticArchivePrunePlanner.Remove([.. entries.Select(WithOrigin)], limits, Origin(own?.ClusterId, own?.Epoch), Missing, now)
                is [var first, ..]
            ? first
            : null;
    }

    private void Remove(ArchivedEntry entry, string reason)
    {
        var path = paths.OnNode(entry.Path);
        journal.Append(Phase, path, PhaseJournalState.Started, reason);
        _contents.Remove(entry);
        journal.Append(Phase, path, PhaseJournalState.Done);
        _removed.Add(1);
        LogRemoved(logger, path, reason);
        report(
            EventContent.Normal(
                EventReasons.ArchiveRemoved,
                FormattableString.Invariant($"removed {path} ({entry.Bytes / 1e6:0.0} MB): {reason}")
            )
        );
    }

    /// <summary>The archive's limits from the spec; null when the spec's durations are invalid.</summary>
    private static ArchiveAutoPruneLimits? Limits(ArchiveRetentionSpec spec) =>
        GoDuration.TryParse(spec.MinAge, out var min) && GoDuration.TryParse(spec.MaxAge, out var max)
            ? new ArchiveAutoPruneLimits(spec.Keep, min, max < min ? min : max, spec.MaxCount, spec.MaxTotalBytes)
            : null;

    private static ArchivedEntry WithOrigin(ArchivedEntry entry) =>
        entry.HoldsData && new DataDirectoryValidator(entry.Path).TryReadStamp() is { } stamp
            ? entry with
            {
                Origin = Origin(stamp.ClusterId, stamp.Epoch),
            }
            : entry;

    private static string? Origin(string? cluster, long? epoch) =>
        cluster is null || epoch is null ? null : FormattableString.Invariant($"{cluster.ToLowerInvariant()}/{epoch}");

    private DiskSpaceShortage Missing(ArchivedEntry entry)
    {
        var space = SpaceOf(Path.GetDirectoryName(entry.Path)!);
        return new DiskSpaceShortage(space.Id, FileSystemSpace.ReserveForEtcd - space.Free);
    }

    [LoggerMessage(4060, LogLevel.Information, "removed {Path} from the archive: {Reason}")]
    private static partial void LogRemoved(ILogger logger, string path, string reason);
}
