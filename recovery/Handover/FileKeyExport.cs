using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Handover;

/// <summary>
/// Lets a node decrypt one backup while the recovery key stays on the workstation. The workstation chooses the files and sends only their
/// file keys. The node can't ask for keys; it only reads file headers that the workstation can't reach itself.
/// </summary>
public sealed class FileKeyExport
{
    /// <summary>How long the workstation tries to list a bucket before it asks the node.</summary>
    private static readonly TimeSpan BucketLimit = TimeSpan.FromMinutes(1);

    private readonly FileKeyRequest _request;
    private readonly RunOnNode _node;
    private readonly TimeProvider _time;

    /// <summary>The buckets that the workstation can't reach, so that the node must read them.</summary>
    private readonly HashSet<string> _unreachable = new(StringComparer.Ordinal);

    /// <summary>Caches the listing of each location, so that the node gets the listing from which the workstation chose a backup.</summary>
    private readonly Dictionary<string, BackupListing> _listings = new(StringComparer.Ordinal);

    private FileKeyExport(FileKeyRequest request, RunOnNode node, TimeProvider time) => (_request, _node, _time) = (request, node, time);

    /// <summary>Unwraps the file keys that one command needs on a node.</summary>
    /// <returns>
    /// The content of a key file, or null if the user gave no key. The node's command must get this file as its only <c>--identity</c>, and
    /// must name the same locations and points in time as the request.
    /// </returns>
    /// <exception cref="CpctlException">
    /// Exit code 2: a key file or a point in time can't be used. Exit code 1: the named bundle does not open. Exit code 3: the node sent
    /// other files than it was asked for. Or the backup can't be read.
    /// </exception>
    public static async Task<string?> IdentityAsync(
        FileKeyRequest request,
        RunOnNode node,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var identities = AgeKeyReader.Read(request.Sources.SelectMany(source => source.Identities).Distinct(StringComparer.Ordinal));
        if (identities.Count == 0)
            return null;

        var handover = new FileKeyExport(request, node, time);
        var selection = new FileKeyCollector(identities, handover.AskAsync, time);
        foreach (var source in request.Sources)
            await handover.AddAsync(selection, source, cancellationToken);
        return selection.Identity.ToJson();
    }

    private async Task AddAsync(FileKeyCollector selection, BackupSource source, CancellationToken cancellationToken)
    {
        if (_request.Resumes && source.At is not null && PointInTime.IsRelative(source.At))
        {
            var begun = await AskNodeAsync(new BackupHeaderQuery(HeaderQueryKind.UnfinishedRestore, source.Location), cancellationToken);
            source = PointInTimeReader.ResumedSource(source, begun.UnfinishedRestore);
        }

        var pointInTime = source.At is null ? PointInTime.Latest : selection.Pin(source.At);
        var since = _request.Since is null ? PointInTime.Oldest : selection.Pin(_request.Since);
        if (_request.WaitsForBackup)
            await AskNodeAsync(new BackupHeaderQuery(HeaderQueryKind.WaitForBackup, source.Location), cancellationToken);
        var kind = source.At is null && !_request.ListsChanges ? HeaderQueryKind.BundleOrListing : HeaderQueryKind.Listing;
        var answer = await AskFirstAsync(new BackupHeaderQuery(kind, source.Location), cancellationToken);
        if (answer.Listing is not { } listing)
        {
            await selection.AddBundleAsync(source.Location, answer.Bundle!);
            return;
        }

        _listings.TryAdd(source.Location, listing);
        var past = await selection.ReadAsync(source.Location, _listings[source.Location], cancellationToken);
        if (_request.SearchedBundles > 0)
            await selection.AddNewestAsync(source.Location, past, since, _request.SearchedBundles, cancellationToken);
        else if (_request.ListsChanges)
            await selection.AddChangesAsync(source.Location, past, since, pointInTime, cancellationToken);
        else
            await selection.AddPointInTimeAsync(source.Location, past, pointInTime, cancellationToken);
    }

    /// <summary>Sends the first query about a backup location, which also shows whether this machine can read its bucket.</summary>
    private async Task<BackupHeaderReply> AskFirstAsync(BackupHeaderQuery query, CancellationToken cancellationToken)
    {
        if (IsBucketInReach(query.Location))
        {
            using var limit = new TimeoutToken(BucketLimit, _time, cancellationToken);
            try
            {
                return await AskAsync(query, limit.Token);
            }
            catch (Exception e) when (e is CpctlException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                _unreachable.Add(query.Location);
            }
        }

        return await AskAsync(query, cancellationToken);
    }

    private bool IsBucketInReach(string location) =>
        BundleStoreOpener.IsBucket(location) && _request.OpenBucket is not null && !_unreachable.Contains(location);

    private Task<BackupHeaderReply> AskAsync(BackupHeaderQuery query, CancellationToken cancellationToken) =>
        IsBucketInReach(query.Location) || _request.LocalFiles.Contains(query.Location, StringComparer.Ordinal)
            ? BackupHeaderReader.ReadAsync(query, _request.OpenBucket, cancellationToken)
            : AskNodeAsync(query, cancellationToken);

    private async Task<BackupHeaderReply> AskNodeAsync(BackupHeaderQuery query, CancellationToken cancellationToken)
    {
        var input = JsonSerializer.Serialize(query, FileKeyExportJson.Default.BackupHeaderQuery);
        var output = await _node(["for-workstation", BackupHeaderReader.Subcommand], input, cancellationToken);
        try
        {
            return JsonSerializer.Deserialize(output, FileKeyExportJson.Default.BackupHeaderReply) is { } answer && answer.Fits(query)
                ? answer
                : throw Refusal(query, "it sent other files than it was asked for");
        }
        catch (JsonException)
        {
            throw Refusal(query, "its answer can't be read");
        }
    }

    private static CpctlException Refusal(BackupHeaderQuery query, string why) =>
        new(
            ExitCode.Refused,
            $"the node gets no key for {query.Location}",
            why,
            "Check that the node's cpctl is genuine and of this release, or use another node."
        );
}

/// <summary>The backups that a command will read on a node.</summary>
/// <param name="Sources">The backups, each with the user's key files on this machine.</param>
public sealed record FileKeyRequest(IReadOnlyList<BackupSource> Sources)
{
    /// <summary>How far back <c>cpctl undelete</c> lists deletions by default.</summary>
    public const string Recent = "24h";

    /// <summary>
    /// The exit code with which <c>cpctl undelete</c> on a node tells the workstation that the newest bundle and its segments were not
    /// enough. The workstation then repeats the command with the keys of all bundles since <see cref="Since"/>.
    /// </summary>
    public const int NeedsOlderKeys = 75;

    /// <summary>The most bundles that <c>cpctl undelete</c> may search, newest first; 0 for other commands.</summary>
    public int SearchedBundles { get; init; }

    /// <summary>Whether the files are chosen only after the continuous backup has stored the cluster's latest changes.</summary>
    public bool WaitsForBackup { get; init; }

    /// <summary>Whether the command continues an unfinished restore of the node, as <c>cpctl restore</c> does.</summary>
    public bool Resumes { get; init; }

    /// <summary>
    /// Whether the command is <c>cpctl backup log</c>, which reads every change from <see cref="Since"/> to the point in time.
    /// </summary>
    public bool ListsChanges { get; init; }

    public string? Since { get; init; }

    /// <summary>The backup locations that are paths on this workstation. Every other path refers to the node.</summary>
    public IReadOnlyList<string> LocalFiles { get; init; } = [];

    /// <summary>Opens a bucket from this workstation. If this is null or fails, the node reads the bucket instead.</summary>
    public OpenBucket? OpenBucket { get; init; }
}

/// <summary>Runs cpctl as root on a node.</summary>
/// <returns>Its standard output, which may have some tens of megabytes.</returns>
/// <exception cref="CpctlException">The command failed.</exception>
public delegate Task<string> RunOnNode(IReadOnlyList<string> arguments, string input, CancellationToken cancellationToken);

/// <summary>Opens s3://BUCKET[/PREFIX].</summary>
/// <exception cref="CpctlException">There are no settings for the bucket.</exception>
public delegate Task<BundleStore> OpenBucket(string place, CancellationToken cancellationToken);
