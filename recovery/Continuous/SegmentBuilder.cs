using System.Collections.Concurrent;
using System.Security.Cryptography;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>Turns collected etcd changes into a segment (a signed backup file) that continues the last, and queues it for upload.</summary>
/// <param name="previous">The segment to continue; null to begin a new chain of segments.</param>
/// <param name="after">The etcd revision after which a new chain begins.</param>
internal sealed class SegmentBuilder(SegmentWriterOptions setup, SegmentSpool spool, Segment? previous, long after)
{
    /// <summary>How many segments' file keys are cached, so that a test restore can decrypt the newest without the recovery key.</summary>
    private const int KeptKeys = 64;

    /// <summary>
    /// The maximum time between segments, even if only ignored keys and status heartbeats change. This keeps the last stored revision
    /// recent, so that a node which takes over the continuous backup can resume from it before etcd compacts it.
    /// </summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private readonly ConcurrentQueue<(SegmentName Name, byte[] Key)> _fileKeys = new();
    private Segment? _previous = previous;

    /// <summary>The generation of the cluster's keys that this process last stored in a segment; null if it has stored none.</summary>
    private long? _carried;
    private long _sealedAt;

    /// <summary>The etcd changes collected since the last backup segment was written.</summary>
    public SegmentDraft Draft { get; private set; } = new(previous?.Header.Last ?? after, previous?.Header.Until ?? default, setup.LeftOut);

    /// <summary>Returns the age file key of a segment. Thread-safe.</summary>
    /// <returns>Null if this process has not written the segment, or has forgotten its key.</returns>
    public byte[]? FileKeyOf(SegmentName name) => _fileKeys.FirstOrDefault(kept => kept.Name == name).Key;

    /// <summary>Starts a new chain of segments after an etcd revision, and discards the collected changes.</summary>
    /// <param name="notBefore">The lower bound for the timestamps of the changes that follow.</param>
    public void Restart(long revision, DateTimeOffset notBefore) =>
        (_previous, _carried, Draft) = (null, null, new SegmentDraft(revision, notBefore, setup.LeftOut));

    /// <summary>
    /// Writes the collected etcd changes as a segment if any of them is more than a status heartbeat, the segment is full, the cluster's
    /// keys changed, or the previous segment is old.
    /// </summary>
    /// <exception cref="IOException">The spool can't take the segment. Its changes must be read again.</exception>
    public void SealIfDue()
    {
        var signers = setup.Signers();
        var isDue =
            Draft is { IsUrgent: true } or { Bytes: >= SegmentWriter.SegmentBytes }
            || _carried != signers.Generation
            || setup.Time.GetElapsedTime(_sealedAt) >= LongestPause;
        if (isDue && Draft.Last > Draft.After)
            Seal(Draft, signers);
    }

    private void Seal(SegmentDraft draft, SignerSet signers)
    {
        // Start a new chain if no currently trusted CA signed the previous segment, because a reader could not verify the new one.
        var continued = _carried == signers.Generation || _previous?.IsSignedBy(signers) == true ? _previous : null;
        var header = new SegmentHeader
        {
            FormatVersion = SegmentHeader.NewestFormat,
            History = setup.History,
            Node = setup.Node,
            After = draft.After,
            Last = draft.Last,
            Until = draft.Until,
            Previous = continued?.Hash,
            LeftOut = setup.LeftOut,
        };
        var (body, key) = (draft.Take(), RandomNumberGenerator.GetBytes(AgeHeader.FileKeySize));
        if (_carried != signers.Generation)
            SegmentBody.Add(body, signers);

        // Empty the draft first, so that the changes are dropped if the spool rejects the segment. They are then read from etcd again.
        Draft = new SegmentDraft(header.After, header.Until, setup.LeftOut);
        var segment = Segment.Seal(header, body.Written, signers, setup.Recipients, key);
        spool.Add(segment);
        (Draft, _previous, _carried, _sealedAt) = (draft, segment, signers.Generation, setup.Time.GetTimestamp());
        _fileKeys.Enqueue((segment.Name, key));
        if (_fileKeys.Count > KeptKeys)
            _fileKeys.TryDequeue(out _);
    }
}
