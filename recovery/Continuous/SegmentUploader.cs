using Cpctl.KubeClient.Resilience;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// Uploads spooled segments to the backup destination. Only one call runs at a time, but the state may be read concurrently.
/// </summary>
internal sealed class SegmentUploader(SegmentWriterOptions setup, SegmentSpool spool) : IDisposable
{
    /// <summary>How often the backup destination is listed, to detect files that somebody has deleted.</summary>
    private static readonly TimeSpan ListEvery = TimeSpan.FromMinutes(10);

    private BundleStore? _store;
    private bool _hasFailed;
    private (long At, string? News, long Generation) _listed;

    public BackupChainState Chain { get; private set; } = new(null, null, 0, 0);

    /// <summary>
    /// The newest bundle from the current etcd cluster that has the same age recipients as the segments, even if no segment follows it.
    /// </summary>
    public BundleMetadata? NewestBundle { get; private set; }

    /// <summary>Finds the last segment that an earlier writer stored.</summary>
    /// <param name="revision">etcd's current revision. A file whose name claims a later one can't be from this etcd cluster.</param>
    /// <returns>The newest segment; null if there is none, or if it is not intact and signed by a CA that the node trusts.</returns>
    public async Task<Segment?> FindHeadAsync(long revision, SignerSet signers, CancellationToken cancellationToken)
    {
        var segments = new SegmentStore(await OpenAsync(cancellationToken), setup.History);
        var chains = await segments.ListAsync(cancellationToken);
        var head = chains.All.LastOrDefault(segment => segment.Name.Last <= revision) is { } newest
            ? await TryReadAsync(segments, newest.Name, signers, cancellationToken)
            : null;
        await ListBundlesAsync(head?.Name, chains, signers, cancellationToken);
        return head;
    }

    /// <summary>Uploads the spooled segments, oldest first.</summary>
    /// <exception cref="IOException">The destination fails. The remaining segments stay in the spool.</exception>
    public async Task DrainAsync(SignerSet signers, CancellationToken cancellationToken)
    {
        var store = await OpenAsync(cancellationToken);
        var segments = new SegmentStore(store, setup.History);
        _hasFailed = true;
        while (spool.Oldest is { } oldest)
        {
            if (store.LocalDirectory is { } directory && setup.DiskSpaceProblem(directory) is { } problem)
                throw new IOException(problem);

            if (spool.TryRead(oldest) is { } segment)
            {
                await segments.AddAsync(segment, cancellationToken);
                Chain = Chain.With(oldest, segment.Content.Length);
            }
            else
            {
                Chain = Chain.Without(oldest);
            }

            spool.RemoveOldest();
        }

        if (
            (_listed.News, _listed.Generation) != (setup.BundleChangeToken(), signers.Generation)
            || setup.Time.GetElapsedTime(_listed.At) > ListEvery
        )
        {
            await ListBundlesAsync(Chain.Head, await segments.ListAsync(cancellationToken, Chain.First), signers, cancellationToken);
        }

        _hasFailed = false;
    }

    public void Dispose() => _store?.Dispose();

    private async Task<Segment?> TryReadAsync(
        SegmentStore segments,
        SegmentName name,
        SignerSet signers,
        CancellationToken cancellationToken
    )
    {
        string problem;
        try
        {
            if (await segments.ReadAsync(name, cancellationToken) is var found && found.IsSignedBy(signers))
                return found;

            problem = "it is not signed by a CA that this node trusts";
        }
        catch (InvalidDataException e)
        {
            problem = e.Message;
        }

        setup.Warn($"a new chain begins, because segment {setup.History.Folder}/{name} can't be continued: {problem}");
        return null;
    }

    private async Task ListBundlesAsync(SegmentName? head, SegmentChains chains, SignerSet signers, CancellationToken cancellationToken)
    {
        var listed = (setup.Time.GetTimestamp(), setup.BundleChangeToken(), signers.Generation);
        var isMissing = _store!.LocalDirectory is { } directory && !Path.Exists(directory);
        List<BundleMetadata> own =
        [
            .. from bundle in isMissing ? [] : await _store.ListAsync(cancellationToken)
            where bundle.IsVerified && EtcdLineage.Of(bundle.Record!) == setup.History && bundle.IsSignedBy(signers)
            where bundle.Record!.Recipients == BundleMetadata.DigestOf(setup.Recipients)
            select bundle.Record!,
        ];
        (Chain, NewestBundle, _listed) = (BackupChainState.Of(head, own, chains), own.MaxBy(bundle => bundle.Revision), listed);
    }

    /// <summary>Opens the destination, or reopens it after a failure, because its credentials may have changed.</summary>
    private async Task<BundleStore> OpenAsync(CancellationToken cancellationToken)
    {
        if (_store is not null && !_hasFailed)
            return _store;

        try
        {
            var opened = await setup.OpenStore(cancellationToken);
            _store?.Dispose();
            return _store = opened;
        }
        catch (Exception e) when (_store is not null && TransientApiErrorClassifier.Is(e))
        {
            // Reuse the old connection: the credentials are in a Secret, and uploads must continue while no API server answers.
            return _store;
        }
    }
}
