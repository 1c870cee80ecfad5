using System.Security.Cryptography;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// Streams etcd's changes to one backup destination. Each round reads the watch for one interval and writes a segment to the spool, from
/// which another task uploads it. A slow destination never blocks the watch, and a full spool closes the watch instead of slowing etcd.
/// </summary>
internal sealed class SegmentWriter : IAsyncDisposable
{
    /// <summary>A segment is finished early at this size, which bounds the writer's memory. An etcd transaction is never split.</summary>
    internal const int SegmentBytes = 1 << 20;

    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    private readonly SegmentWriterOptions _setup;
    private readonly EtcdChangeFeed _feed;
    private readonly SegmentSpool _spool;
    private readonly SegmentUploader _uploader;
    private readonly CancellationTokenSource _stop = new();
    private Task _upload = Task.CompletedTask;

    /// <summary>Builds the next segments; null until the writer has found the last stored segment.</summary>
    private volatile SegmentBuilder? _sealer;

    /// <summary>The last time at which the watch had received every change that its etcd member had.</summary>
    private DateTimeOffset? _currentAt;
    private volatile BackedUpTimeWatermark? _sealed;
    private volatile BackedUpTimeWatermark? _stored;
    private volatile string? _readFailure;
    private volatile string? _storeFailure;

    public SegmentWriter(SegmentWriterOptions setup)
    {
        (_setup, _feed, _spool) = (setup, new EtcdChangeFeed(setup), new SegmentSpool(setup.SpoolDirectory, setup.SpoolBytes, setup.Warn));
        _uploader = new SegmentUploader(setup, _spool);
    }

    /// <summary>The writer's state; may be read from any thread.</summary>
    public SegmentWriterState State =>
        _uploader.Chain is var chain && _sealer is not null
            ? new(chain.Head, chain.Bundle is null ? null : _stored?.At, _storeFailure ?? _readFailure, chain.Need)
            {
                Start = chain.Bundle is { } bundle ? (chain.Begins, bundle.VerifiedAt) : null,
            }
            : new(null, null, _readFailure, null);

    /// <summary>Whether this node's disk is too full to queue segments, so that another node should run the continuous backup.</summary>
    public bool LacksRoom { get; private set; }

    /// <inheritdoc cref="SegmentBuilder.FileKeyOf"/>
    public byte[]? FileKeyOf(SegmentName name) => _sealer?.FileKeyOf(name);

    /// <returns>The pause before the next round.</returns>
    public async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        var pause = TimeSpan.Zero;
        try
        {
            await ReadAsync(_sealer ??= await BeginAsync(cancellationToken), cancellationToken);
            _readFailure = null;
        }
        catch (Exception e) when (Why(e) is { } why && !cancellationToken.IsCancellationRequested)
        {
            await _feed.CloseAsync();
            (_readFailure, pause) = (why, _sealer is not null && e is EtcdException ? Retry : _setup.Interval);
        }

        if (_sealer is not null && _upload.IsCompleted)
        {
            // An unexpected exception from the previous upload is rethrown here, and fails this round.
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
        e is KubernetesApiException or KubernetesTransportException or CryptographicException ? e.Message : BackupFailureClassifier.Why(e);

    /// <summary>
    /// Resumes the stored chain of segments. If there is none, a new chain starts at the newest bundle. Without a bundle, it starts at the
    /// current etcd revision, and the status then asks the operator for a bundle.
    /// </summary>
    private async Task<SegmentBuilder> BeginAsync(CancellationToken cancellationToken)
    {
        var (revision, signers) = (await _feed.RevisionAsync(cancellationToken), _setup.Signers());
        var head = await _uploader.FindHeadAsync(revision, signers, cancellationToken);
        return new SegmentBuilder(_setup, _spool, _spool.Recover(head?.Name) ?? head, _uploader.NewestBundle?.Revision ?? revision);
    }

    private async Task ReadAsync(SegmentBuilder sealer, CancellationToken cancellationToken)
    {
        var noRoom = _setup.DiskSpaceProblem(_setup.SpoolDirectory);
        LacksRoom = noRoom is not null;
        if ((_spool.IsFull ? "the spool is full" : noRoom) is { } full)
            throw new IOException($"changes are not read: {full}");

        if (sealer.Draft.Until > _setup.Time.GetUtcNow() + ClockTolerance)
        {
            // The last timestamp is in the future, so a clock was ahead. Start a new chain, because timestamps in a chain never decrease.
            Seal(sealer);
            sealer.Restart(sealer.Draft.After, notBefore: default);
            await _feed.CloseAsync();
        }

        var deadline = Task.Delay(_setup.Interval, _setup.Time, cancellationToken);
        try
        {
            if (!_feed.IsOpen)
            {
                sealer.Draft.Interrupt();
                await _feed.OpenAsync(sealer.Draft.Last, cancellationToken);
            }

            while (sealer.Draft.Bytes < SegmentBytes && await _feed.ReadAsync(deadline) is { } message)
            {
                var now = _setup.Time.GetUtcNow();
                if (!sealer.Draft.TryAdd(message, now))
                {
                    await SkipAsync(sealer, cancellationToken);
                    return;
                }

                if (sealer.Draft.Last >= message.MemberRevision)
                    _currentAt = now;
            }
        }
        catch (EtcdException e) when (e.IsCompacted)
        {
            await SkipAsync(sealer, cancellationToken);
        }
        finally
        {
            Seal(sealer);
        }
    }

    /// <summary>Begins a new chain of segments, because etcd has compacted the changes that would continue the current one.</summary>
    private async Task SkipAsync(SegmentBuilder sealer, CancellationToken cancellationToken)
    {
        await _feed.CloseAsync();
        Seal(sealer);
        var last = sealer.Draft.Last;
        var next = _uploader.NewestBundle?.Revision is { } bundle && bundle > last ? bundle : await _feed.RevisionAsync(cancellationToken);
        sealer.Restart(next, sealer.Draft.Until);
        _setup.Warn(
            $"etcd has compacted changes that are not stored, so the moments between revisions {last} and {next} can't be restored"
        );
    }

    private void Seal(SegmentBuilder sealer)
    {
        sealer.SealIfDue();
        if (_currentAt is { } current)
            _sealed = new BackedUpTimeWatermark(current);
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

    /// <summary>A time before which every etcd write, except status heartbeats, is in a finished backup segment.</summary>
    private sealed record BackedUpTimeWatermark(DateTimeOffset At);
}

/// <summary>The progress of the continuous backup at one destination.</summary>
/// <param name="Head">The newest stored segment.</param>
/// <param name="StoredAt">Every write before this time can be restored; null if none can.</param>
/// <param name="Failure">Why changes are not read or not stored.</param>
/// <param name="Need">Why a new bundle is needed.</param>
internal sealed record SegmentWriterState(SegmentName? Head, DateTimeOffset? StoredAt, string? Failure, string? Need)
{
    /// <summary>The etcd revision after which the backup has no gap, and when its newest bundle was verified; null without one.</summary>
    public (long Revision, DateTimeOffset BundleAt)? Start { get; init; }
}
