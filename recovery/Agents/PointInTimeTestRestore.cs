using Cpctl.Api.Contract;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Agents;

/// <summary>
/// Lets a test restore cover the continuous backup: applies segments (files of later etcd changes) to a bundle, up to a random time. It
/// uses only segments that this node wrote recently, because a node has no recovery key and remembers only its newest files' keys.
/// </summary>
/// <param name="writer">Null if this node writes no segments.</param>
internal sealed class PointInTimeTestRestore(SegmentWriter? writer, NodePaths paths, TimeProvider time)
{
    /// <summary>How long a test restore waits for new backup segments: enough for two at the longest segment interval.</summary>
    private static readonly TimeSpan SegmentsTimeout = TimeSpan.FromMinutes(3);

    /// <summary>Why the test restore used the bundle alone, not a later point in time; null if it used a later one.</summary>
    public string? Omission { get; private set; }

    /// <exception cref="CpctlException">Exit code 1: a segment is damaged.</exception>
    /// <exception cref="IOException">The destination can't be read.</exception>
    public async Task AdvanceAsync(OpenedBundle bundle, BundleStore store, BundleMetadata record, CancellationToken cancellationToken)
    {
        if (writer is null)
        {
            Omission = "this node does not write the segments";
            return;
        }

        var missing = await WaitAsync(writer, record.Revision, cancellationToken);
        var baseBackup = (
            await BackupCatalog.ReadAsync(store, [new StoredBundle(record.File, record.SizeBytes, record)], cancellationToken)
        ).BaseBackups[0];
        var keys = baseBackup
            .SegmentsTo(PointInTime.Latest)
            .Select(segment => (segment.Name, Key: writer.FileKeyOf(segment.Name)))
            .TakeWhile(one => one.Key is not null)
            .ToDictionary();
        if (keys.Count == 0)
        {
            Omission = missing ?? "this agent does not have the key of the first segment after the bundle";
            return;
        }

        var pointInTime = new PointInTime(null, Random.Shared.NextInt64(record.Revision, keys.Keys.Max(name => name.Last)) + 1);
        var chain = new SegmentChainReader(store, baseBackup, bundle, (name, _) => keys[name]);
        await SegmentReplay.RunAsync(bundle, chain, pointInTime, "a random moment", paths.DrillDirectory, cancellationToken);
    }

    /// <summary>Waits until the continuous backup has stored a segment that begins after the given etcd revision.</summary>
    /// <returns>Why no such segment was stored; null on success.</returns>
    private async Task<string?> WaitAsync(SegmentWriter running, long revision, CancellationToken cancellationToken)
    {
        try
        {
            await new Polling(time, TimeSpan.FromMilliseconds(500)).UntilAsync(
                "a segment after the bundle",
                SegmentsTimeout,
                _ => Task.FromResult(running.State is { Failure: null } state && !(state.Head?.After > revision) ? "none is stored" : null),
                _ => { },
                "See the condition ChangesStored.",
                cancellationToken
            );
            return running.State.Failure;
        }
        catch (CpctlException e)
        {
            return e.What;
        }
    }
}
