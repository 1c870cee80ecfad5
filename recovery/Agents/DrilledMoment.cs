using Cpctl.Api.Contract;
using Cpctl.Api.Node;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Moments;

namespace Cpctl.Recovery.Agents;

/// <summary>
/// Advances the bundle of a drill to a random moment of the segments that this node has written since. Only those can be read here: a
/// node has no recipient's key, and remembers the keys of its newest files alone.
/// </summary>
internal sealed class DrilledMoment(SegmentWriter writer, BundleStore store, BundleRecord record, NodePaths paths, TimeProvider time)
{
    /// <summary>How long to wait for two segments, at the longest interval. If none come, the condition ChangesStored says so.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <exception cref="CpctlException">Failed (1): a segment is damaged.</exception>
    /// <exception cref="IOException">The destination can't be read.</exception>
    public async Task AdvanceAsync(OpenedBundle bundle, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (writer.State is { Failure: null } state && !(state.Head?.After > record.Revision) && time.GetElapsedTime(started) < Patience)
            await Task.Delay(TimeSpan.FromMilliseconds(500), time, cancellationToken);

        var anchor = (
            await StoredPast.ReadAsync(store, [new StoredBundle(record.File, record.SizeBytes, record)], cancellationToken)
        ).Anchors[0];
        var keys = anchor
            .Towards(Moment.Latest)
            .Select(segment => (segment.Name, Key: writer.FileKeyOf(segment.Name)))
            .TakeWhile(one => one.Key is not null)
            .ToDictionary();
        if (keys.Count == 0)
            return;

        var moment = new Moment(null, Random.Shared.NextInt64(record.Revision, keys.Keys.Max(name => name.Last)) + 1);
        var chain = new ChainReader(store, anchor, bundle, (name, _) => keys[name]);
        await MomentFold.RunAsync(bundle, chain, moment, "a random moment", paths.DrillDirectory, cancellationToken);
    }
}
