using System.Collections.Concurrent;
using System.Security.Cryptography;
using Cpctl.Api.Kubernetes;
using Cpctl.Etcd.Client;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// Writes etcd's changes to one destination. A round reads the watch for one interval and seals a segment into the spool, from which
/// another task stores it. So a slow destination never holds up the watch, and a full spool closes the watch instead of slowing etcd.
/// </summary>
internal sealed class SegmentWriter : IAsyncDisposable
{
    /// <summary>A segment is sealed early at this size, which bounds the writer's memory. A transaction is never split.</summary>
    internal const int SegmentBytes = 1 << 20;

    /// <summary>How many file keys are kept, so that a drill can read the newest segments without a recipient's key.</summary>
    private const int KeptKeys = 64;

    /// <summary>Changes that are all left out are sealed this often, so that a successor can continue before etcd compacts them.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    private readonly WriterSetup _setup;
    private readonly ChangeFeed _feed;
    private readonly SegmentSpool _spool;
    private readonly SegmentUploader _uploader;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<(SegmentName Name, byte[] Key)> _fileKeys = new();
    private Task _upload = Task.CompletedTask;
    private SegmentDraft? _draft;
    private Segment? _previous;

    /// <summary>The generation of the signers that this process last put into the chain; null if it has not yet.</summary>
    private long? _carried;
    private long _sealedAt;

    /// <summary>When the watch last had every revision of its member.</summary>
    private DateTimeOffset? _currentAt;
    private volatile Mark? _sealed;
    private volatile Mark? _stored;
    private volatile string? _readFailure;
    private volatile string? _storeFailure;

    public SegmentWriter(WriterSetup setup)
    {
        (_setup, _feed, _spool) = (setup, new ChangeFeed(setup), new SegmentSpool(setup.SpoolDirectory, setup.SpoolBytes));
        _uploader = new SegmentUploader(setup, _spool);
    }

    /// <summary>The writer's state; may be read from any thread.</summary>
    public WriterState State =>
        _uploader.Chain is var chain && _draft is not null
            ? new(chain.Head, chain.Bundle is null ? null : _stored?.At, _storeFailure ?? _readFailure, chain.Need)
            : new(null, null, _readFailure, null);

    /// <summary>Whether the node's disk is too full for a spool, so that another node should write.</summary>
    public bool LacksRoom { get; private set; }

    /// <returns>Null if this process has not written the segment, or has forgotten its key.</returns>
    public byte[]? FileKeyOf(SegmentName name) => _fileKeys.FirstOrDefault(kept => kept.Name == name).Key;

    /// <returns>The pause before the next round.</returns>
    public async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        var pause = TimeSpan.Zero;
        try
        {
            _draft ??= await BeginAsync(cancellationToken);
            await ReadAsync(cancellationToken);
            _readFailure = null;
        }
        catch (Exception e) when (Why(e) is { } why && !cancellationToken.IsCancellationRequested)
        {
            await _feed.CloseAsync();
            (_readFailure, pause) = (why, _draft is not null && e is EtcdException ? Retry : _setup.Interval);
        }

        if (_draft is not null && _upload.IsCompleted)
        {
            // A bug in the last upload fails this round.
            var last = _upload;
            _upload = Task.Run(UploadAsync, CancellationToken.None);
            await last;
        }

        return pause;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _feed.DisposeAsync();
        await _upload.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _uploader.Dispose();
        _stop.Dispose();
    }

    private static string? Why(Exception e) =>
        e is KubernetesApiException or KubernetesTransportException or CryptographicException ? e.Message : BackupFailure.Why(e);

    /// <summary>Continues the stored chain. Without one, begins at the newest bundle, or else now and lets a bundle follow.</summary>
    private async Task<SegmentDraft> BeginAsync(CancellationToken cancellationToken)
    {
        var (revision, signers) = (await _feed.RevisionAsync(cancellationToken), _setup.Signers());
        var head = await _uploader.FindHeadAsync(revision, signers, cancellationToken);
        _previous = _spool.Recover(head?.Name) ?? head;
        return _previous is { Header: var last }
            ? new SegmentDraft(last.Last, last.Until, _setup.LeftOut)
            : NewChain(_uploader.NewestBundle?.Revision ?? revision);
    }

    private SegmentDraft NewChain(long after)
    {
        (_previous, _carried) = (null, null);
        return new SegmentDraft(after, _draft?.Until ?? default, _setup.LeftOut);
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var noRoom = _setup.RoomProblem(_setup.SpoolDirectory);
        LacksRoom = noRoom is not null;
        if ((_spool.IsFull ? "the spool is full" : noRoom) is { } full)
            throw new IOException($"changes are not read: {full}");

        if (_draft!.Until > _setup.Time.GetUtcNow() + ClockTolerance)
        {
            // A clock was ahead. Times in a chain never go back, so this one would date every change in the future.
            Seal();
            (_previous, _carried, _draft) = (null, null, new SegmentDraft(_draft.After, default, _setup.LeftOut));
            await _feed.CloseAsync();
        }

        var deadline = Task.Delay(_setup.Interval, _setup.Time, cancellationToken);
        try
        {
            if (!_feed.IsOpen)
            {
                _draft!.Interrupt();
                await _feed.OpenAsync(_draft.Last, cancellationToken);
            }

            while (_draft!.Bytes < SegmentBytes && await _feed.ReadAsync(deadline) is { } message)
            {
                var now = _setup.Time.GetUtcNow();
                if (!_draft.TryAdd(message, now))
                {
                    await SkipAsync(cancellationToken);
                    return;
                }

                if (_draft.Last >= message.MemberRevision)
                    _currentAt = now;
            }
        }
        catch (EtcdException e) when (e.IsCompacted)
        {
            await SkipAsync(cancellationToken);
        }
        finally
        {
            Seal();
        }
    }

    /// <summary>Begins a new chain, because etcd no longer has the changes that would continue this one.</summary>
    private async Task SkipAsync(CancellationToken cancellationToken)
    {
        await _feed.CloseAsync();
        Seal();
        _draft = NewChain(
            _uploader.NewestBundle?.Revision is { } bundle && bundle > _draft!.Last ? bundle : await _feed.RevisionAsync(cancellationToken)
        );
    }

    private void Seal()
    {
        var draft = _draft!;
        var signers = _setup.Signers();
        var isDue = draft.Bytes > 0 || _carried != signers.Generation || _setup.Time.GetElapsedTime(_sealedAt) >= LongestPause;
        if (isDue && draft.Last > draft.After)
            Seal(draft, signers);

        if (_currentAt is { } current)
            _sealed = new Mark(current);
    }

    private void Seal(SegmentDraft draft, SignerSet signers)
    {
        // A reader can't verify this segment if the CA was replaced altogether since the last one.
        var previous = _carried == signers.Generation || _previous?.IsSignedBy(signers) == true ? _previous : null;
        var header = new SegmentHeader
        {
            FormatVersion = SegmentHeader.NewestFormat,
            History = _setup.History,
            Node = _setup.Node,
            After = draft.After,
            Last = draft.Last,
            Until = draft.Until,
            Previous = previous?.Hash,
            LeftOut = _setup.LeftOut,
        };
        var (body, key) = (draft.Take(), RandomNumberGenerator.GetBytes(AgeHeader.FileKeySize));
        if (_carried != signers.Generation)
            SegmentBody.Add(body, signers);

        // If the spool can't take the segment, its changes are read again.
        _draft = new SegmentDraft(header.After, header.Until, _setup.LeftOut);
        var segment = Segment.Seal(header, body.Written, signers, _setup.Recipients, key);
        _spool.Add(segment);
        (_draft, _previous, _carried, _sealedAt) = (draft, segment, signers.Generation, _setup.Time.GetTimestamp());
        _fileKeys.Enqueue((segment.Name, key));
        if (_fileKeys.Count > KeptKeys)
            _fileKeys.TryDequeue(out _);
    }

    private async Task UploadAsync()
    {
        try
        {
            do
            {
                var mark = _sealed;
                await _uploader.DrainAsync(_setup.Signers(), _stop.Token);
                (_stored, _storeFailure) = (mark, null);
            } while (_stored != _sealed);
        }
        catch (Exception e) when (Why(e) is { } why)
        {
            _storeFailure = why;
        }
    }

    /// <summary>Every write that was acknowledged before this time is in a sealed segment.</summary>
    private sealed record Mark(DateTimeOffset At);
}

/// <summary>How far a writer has come.</summary>
/// <param name="Head">The newest stored segment.</param>
/// <param name="StoredAt">Every write before this time can be restored; null if none can.</param>
/// <param name="Failure">Why changes are not read or not stored.</param>
/// <param name="Need">Why a new bundle is needed.</param>
internal sealed record WriterState(SegmentName? Head, DateTimeOffset? StoredAt, string? Failure, string? Need);
