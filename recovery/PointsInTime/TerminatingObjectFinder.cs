using System.Globalization;
using System.Text;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>Finds the namespaces and CRDs that are being deleted at a point in time, so that a restore can warn of them.</summary>
internal static class TerminatingObjectFinder
{
    /// <summary>Records by etcd key the revision at which a namespace's or CRD's deletion began, unless it predates the bundle.</summary>
    public static void Track(Dictionary<string, long> starts, SegmentChange change, DateTimeOffset bundleTime)
    {
        var pair = StoredKeyValue.Parse(change.Pair);
        if (KindOf(pair.Key) is null)
            return;
        if (ObjectDeletionMetadata.Of(pair.Value)?.DeletedAt >= Rfc3339.WholeSecond(bundleTime))
            starts.TryAdd(Encoding.UTF8.GetString(pair.Key), change.Revision);
        else
            starts.Remove(Encoding.UTF8.GetString(pair.Key));
    }

    /// <summary>Returns a visitor of the bundle's etcd keys that adds a warning for each namespace or CRD that is being deleted.</summary>
    public static KeyVisitor Collect(OpenedBundle bundle, List<string> warnings) =>
        (key, value) =>
        {
            if (Warning(key, value, bundle.DeletionStarts) is { } warning)
                warnings.Add(warning);
        };

    /// <returns>The warning for one key of the restored data; null unless it is a namespace or CRD that is being deleted.</returns>
    public static string? Warning(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, IReadOnlyDictionary<string, long> starts)
    {
        if (KindOf(key) is not { } kind || ObjectDeletionMetadata.Of(value)?.DeletedAt is not { } since)
            return null;

        var path = Encoding.UTF8.GetString(key);
        var advice = starts.TryGetValue(path, out var start)
            ? string.Create(CultureInfo.InvariantCulture, $"use --at {start - 1}")
            : "choose a moment before that";
        return EscapedText.OfLine(
            $"{kind} {Path.GetFileName(path)} is being deleted at the restored moment, since {Rfc3339.Seconds(since)}, "
                + $"and Kubernetes will finish that. To get it back, {advice}"
        );
    }

    private static string? KindOf(ReadOnlySpan<byte> key) =>
        WellKnownEtcdKeys.IsBelow(key, $"{WellKnownEtcdKeys.Root}namespaces/") ? "namespace"
        : WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.CustomResourceDefinitions) ? "definition"
        : null;
}
