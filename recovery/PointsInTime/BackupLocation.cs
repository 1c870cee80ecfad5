using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>
/// Where a running cluster's backup is stored. If backups go to a directory on the nodes, a bundle and all its segments are on the node
/// that wrote them. Two nodes' segments can't be merged: a node that takes over gives all earlier changes the time of the takeover.
/// </summary>
/// <param name="Location">The argument for a command.</param>
/// <param name="Nodes">The nodes that have the backup; empty if it is in a bucket, or the cluster does not know.</param>
public sealed record BackupLocation(string Location, IReadOnlyList<string> Nodes)
{
    /// <summary>The restorable time ranges whose segments are on other nodes. Empty if the user gave a point in time.</summary>
    internal IReadOnlyList<RestorableRangeStatus> Elsewhere { get; private init; } = [];

    /// <summary>Asks the cluster where a backup is.</summary>
    /// <param name="location">A bucket, or a directory or bundle on the nodes; null for spec.backup.destination.</param>
    /// <param name="at">The point in time; null for the latest, or for a bundle without its segments.</param>
    /// <param name="isBundle">Whether the command takes only a bundle, so that the default is the newest one.</param>
    /// <exception cref="CpctlException">No location is given or configured (exit code 2), or the cluster does not answer.</exception>
    public static async Task<BackupLocation> FindAsync(
        BackupOpenDependencies access,
        string? location,
        string? at,
        bool isBundle,
        CancellationToken cancellationToken
    )
    {
        var pointInTime = at is null ? null : PointInTime.Parse(at, access.Services.Time);
        ControlPlane cluster;
        IEnumerable<EtcdBackup> backups;
        try
        {
            cluster = await new BundleStoreOpener(access).ConfiguredAsync(cancellationToken);
            using var client = access.Connect();
            backups = await ApiErrorTranslator.ExplainAsync(() =>
                client.ListAllAsync(ResourceTypes.EtcdBackups, null, null, cancellationToken)
            );
        }
        catch (CpctlException e) when (location is null)
        {
            throw NoDefault(e.Code, $"the cluster can't be asked for its own: {e.Why}");
        }

        return Of(cluster, backups, location, pointInTime, isBundle);
    }

    /// <summary>Returns the backup location for a command on this machine: the one that the user gave, or else spec.backup's.</summary>
    /// <param name="progress">Receives a message if the default location is used.</param>
    /// <exception cref="CpctlException">As <see cref="FindAsync"/>, or exit code 2: the backup is only on other nodes.</exception>
    public static async Task<string> OrDefaultAsync(
        BackupOpenDependencies access,
        string? location,
        string? at,
        bool isBundle,
        TextWriter progress,
        CancellationToken cancellationToken
    )
    {
        if (location is not null)
            return location;

        var found = await FindAsync(access, null, at, isBundle, cancellationToken);
        var (own, nodes) = found;
        var node = access.Services.Host.IsRoot ? NodeIdentity.TryLoad(access.Services.Paths)?.Name : null;
        if (nodes.Count > 0 && !nodes.Contains(node ?? "", StringComparer.Ordinal) && !HostMountDetector.IsShare(own))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"this machine does not have that backup in {own}",
                $"it is on {string.Join(", ", nodes)}",
                $"Run the command on {nodes[0]}. If the directory is shared, specify it as the location."
            );
        }

        await progress.WriteLineAsync($"using the cluster's backups: {own}", CancellationToken.None);
        foreach (var span in found.Elsewhere.Where(_ => !HostMountDetector.IsShare(own)))
        {
            var range = $"the changes from {Rfc3339.Seconds(span.From)} to {Rfc3339.Seconds(span.Until)}";
            await progress.WriteLineAsync(
                $"note: {range} are on {span.Node}: to read them, name that directory with --node {span.Node}",
                CancellationToken.None
            );
        }

        return own;
    }

    /// <param name="pointInTime">Null if the user gave none.</param>
    /// <exception cref="CpctlException">Exit code 2: no location was given, and the cluster has no backup to default to.</exception>
    internal static BackupLocation Of(
        ControlPlane cluster,
        IEnumerable<EtcdBackup> backups,
        string? location,
        PointInTime? pointInTime,
        bool isBundle
    )
    {
        var stored = backups
            .Select(backup => backup.Status)
            .OfType<EtcdBackupStatus>()
            .Where(status => status is { Phase: BackupPhases.Succeeded or BackupPhases.Drilling, File: not null, Location: not null })
            .OrderByDescending(status => status.StartedAt)
            .ToList();
        var place = location
            ?? (isBundle ? stored.Select(PathOf).FirstOrDefault() : cluster.Spec.Backup?.Destination.Location())
            ?? throw NoDefault(ExitCode.BadInput, isBundle ? "the cluster has no verified bundle" : "the cluster has no spec.backup");
        if (BundleStoreOpener.IsBucket(place))
            return new(place, []);

        var (named, wanted) = (stored.Find(status => PathOf(status) == place), pointInTime ?? PointInTime.Latest);
        var directory = (named?.Location ?? place).TrimEnd('/');
        var spans = cluster.Status?.ContinuousBackup?.Destinations.FirstOrDefault(one => one.Location.TrimEnd('/') == directory)?.Spans;
        if (spans is { Count: > 0 } && (named is null || pointInTime is not null))
        {
            var writer = RangeOf(spans, wanted).Node;
            return new(place, [writer]) { Elsewhere = [.. spans.Where(span => pointInTime is null && span.Node != writer)] };
        }

        var bundle = named
            ?? stored.Find(one => one.Location!.TrimEnd('/') == directory && wanted.Includes(one.Revision ?? 0, one.StartedAt ?? default));
        return bundle?.Holders is { Count: > 0 } holders ? new BackupLocation(place, [.. holders.Keys.Order(StringComparer.Ordinal)])
            : bundle?.Node is { } maker ? new BackupLocation(place, [maker])
            : new BackupLocation(place, []);
    }

    /// <summary>Returns the restorable range that contains a point in time, or else a neighbour, whose node then reports the gap.</summary>
    private static RestorableRangeStatus RangeOf(IReadOnlyList<RestorableRangeStatus> spans, PointInTime pointInTime) =>
        pointInTime.Time is { } time
            ? spans.LastOrDefault(span => span.From <= time) ?? spans[0]
            : spans.FirstOrDefault(span => span.Revision >= pointInTime.Revision) ?? spans[^1];

    private static string PathOf(EtcdBackupStatus backup) => $"{backup.Location!.TrimEnd('/')}/{backup.File}";

    private static CpctlException NoDefault(ExitCode code, string why) =>
        new(code, "no backup was named", why, "Specify a bundle, a directory or s3://BUCKET/PREFIX.");
}
