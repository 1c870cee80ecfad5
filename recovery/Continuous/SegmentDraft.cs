using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// Collects the changes of a watch for the next segment. It takes only whole transactions, and no revision may be missing.
/// </summary>
/// <param name="after">The last revision that is in an earlier segment or in a bundle.</param>
/// <param name="notBefore">The time of the previous segment. Times never go back, even if a clock does.</param>
/// <param name="leftOut">The prefixes of the keys whose changes are not kept.</param>
internal sealed class SegmentDraft(long after, DateTimeOffset notBefore, IReadOnlyList<string> leftOut)
{
    /// <summary>The changes of an incomplete etcd transaction, which the next watch response may continue.</summary>
    private readonly List<EtcdKeyChange> _open = [];

    private readonly StatusWriteDetector _heartbeats = new();
    private ProtoWriter _body = new();

    public long After { get; private set; } = after;

    /// <summary>The last etcd revision whose changes were all received.</summary>
    public long Last { get; private set; } = after;

    /// <summary>When the <see cref="Last"/> revision was received.</summary>
    public DateTimeOffset Until { get; private set; } = notBefore;

    public int Bytes => _body.Written.Length;

    /// <summary>Whether the draft contains a change that is not a status heartbeat (<see cref="StatusWriteDetector"/>).</summary>
    public bool IsUrgent { get; private set; }

    /// <returns>False if the watch skipped a revision. Every revision changes a key, so etcd must have compacted the skipped one.</returns>
    public bool TryAdd(EtcdWatchBatch message, DateTimeOffset now)
    {
        foreach (var change in message.Changes)
        {
            if (_open.Count > 0 && _open[0].Revision != change.Revision)
                Complete(now);

            if (change.Revision != Last + 1)
                return false;

            _open.Add(change);
        }

        if (_open.Count > 0 && !message.IsPartial)
            Complete(now);

        return true;
    }

    /// <summary>Drops a partly received etcd transaction after the watch broke. The next watch sends all of it again.</summary>
    public void Interrupt() => _open.Clear();

    /// <summary>Returns the changes collected so far, and starts an empty draft for the next segment.</summary>
    public ProtoWriter Take()
    {
        var body = _body;
        (_body, After, IsUrgent) = (new ProtoWriter(), Last, false);
        return body;
    }

    private void Complete(DateTimeOffset now)
    {
        // The time is rounded up, so that a change is never dated before it was made.
        var seen = DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds() + 1);
        (Last, Until) = (Last + 1, seen > Until ? seen : Until);
        foreach (var change in _open.Where(change => !leftOut.Any(prefix => WellKnownEtcdKeys.IsBelow(change.Key.Span, prefix))))
        {
            SegmentBody.Add(_body, change, Until);
            IsUrgent |= !_heartbeats.Includes(change);
        }

        _open.Clear();
    }
}
