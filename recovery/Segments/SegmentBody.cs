using System.Security.Cryptography;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Pki.Signers;

namespace Cpctl.Recovery.Segments;

/// <summary>The content of a segment, a protobuf message. docs/continuous-backup.md has its schema.</summary>
internal sealed class SegmentBody(ReadOnlyMemory<byte> message)
{
    private const int ChangeField = 1;
    private const int SignersField = 2;
    private const int RevisionField = 1;
    private const int TimeField = 2;
    private const int DeletedField = 3;
    private const int PairField = 4;

    /// <param name="seen">When the node that writes the continuous backup received the change.</param>
    public static void Add(ProtoWriter body, EtcdKeyChange change, DateTimeOffset seen) =>
        body.Bytes(
            ChangeField,
            new ProtoWriter()
                .Number(RevisionField, (ulong)change.Revision)
                .Number(TimeField, (ulong)seen.ToUnixTimeMilliseconds())
                .Number(DeletedField, change.IsDeletion ? 1UL : 0)
                .Bytes(PairField, change.Pair.Span)
                .Written
        );

    /// <summary>Adds the cluster's keys, which sign later backup segments and encrypt later etcd writes.</summary>
    public static void Add(ProtoWriter body, SignerSet signers) => body.Bytes(SignersField, signers.ToJson());

    /// <summary>Whether these bytes can start a segment body. This rules out a bundle, whose tar archive starts with a file name.</summary>
    public static bool MayBeginWith(byte[] start) => start.Length == 0 || (start[0] >> 3) is ChangeField or SignersField;

    /// <param name="visit">Called for each change, in order.</param>
    /// <returns>The cluster's keys; null if they are those of the previous segment.</returns>
    /// <exception cref="InvalidDataException">The content is not in this format.</exception>
    public SignerSet? Read(ChangeVisitor visit)
    {
        SignerSet? signers = null;
        var fields = new ProtoReader(message.Span);
        while (fields.Next())
        {
            if (fields.Field == ChangeField)
                visit(Change(fields.Bytes));
            else if (fields.Field == SignersField)
                signers = Signers(fields.Bytes);
        }

        return signers;
    }

    private static SignerSet Signers(ReadOnlySpan<byte> json)
    {
        try
        {
            return SignerSet.FromJson(json);
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    private static SegmentChange Change(ReadOnlySpan<byte> bytes)
    {
        var change = default(SegmentChange);
        var fields = new ProtoReader(bytes);
        while (fields.Next())
        {
            change = fields.Field switch
            {
                RevisionField => change with { Revision = (long)fields.Number },
                TimeField => change with { Seen = DateTimeOffset.FromUnixTimeMilliseconds((long)fields.Number) },
                DeletedField => change with { IsDeletion = fields.Number != 0 },
                PairField => change with { Pair = fields.Bytes },
                _ => change,
            };
        }

        return change;
    }
}

/// <summary>One etcd put or delete, as stored in a segment.</summary>
internal readonly ref struct SegmentChange
{
    public long Revision { get; init; }

    /// <summary>
    /// When the continuous backup received the change; never before etcd made it. A transaction's changes share one time.
    /// </summary>
    public DateTimeOffset Seen { get; init; }

    public bool IsDeletion { get; init; }

    /// <summary>The changed key and its value, encoded as etcd's mvccpb.KeyValue.</summary>
    public ReadOnlySpan<byte> Pair { get; init; }
}

/// <summary>Receives one etcd change from a segment. Its bytes are valid only during the call.</summary>
internal delegate void ChangeVisitor(SegmentChange change);
