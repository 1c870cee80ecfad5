using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.Kinds;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Deletions;

/// <summary>The start of an object's deletion: the write that set its deletionTimestamp, or else its removal from etcd.</summary>
/// <param name="Before">The etcd revision just before the deletion began; the closest stored one if the backup lacks that write.</param>
/// <param name="Time">When the deletion began; the time of <paramref name="Before"/> if the backup lacks that write.</param>
/// <param name="Cause">The deletion of the namespace, CRD or owner that cascaded to this object.</param>
internal sealed record ObjectDeletion(TrackedObject Target, long Before, DateTimeOffset Time, DeletionStart Start, ObjectDeletion? Cause)
{
    public ObjectName Name => Target.Name;

    /// <summary>This deletion, followed by its direct cause and then its indirect causes.</summary>
    public IEnumerable<ObjectDeletion> Chain => Cause is null ? [this] : Cause.Chain.Prepend(this);

    /// <summary>The earliest deletion in the cascade that began while this object existed. The restore uses the state before it.</summary>
    public ObjectDeletion Origin => Chain.TakeWhile(one => Target.Created <= one.Before).LastOrDefault() ?? this;

    public string Command =>
        $"cpctl undelete {(KindNames.OfStored(Name.Kind) is { IsBuiltIn: true } kind ? kind.Plural : Name.Kind)} {Name.Name}"
        + (Name.Namespace is null ? "" : $" -n {Name.Namespace}");

    /// <summary>Describes the deletion for the first line of the restore plan.</summary>
    public string Describe(DateTimeOffset now)
    {
        var (origin, time) = (Origin, $"{Rfc3339.Seconds(Origin.Time)}, {InPlacePlanText.Age(now - Origin.Time)} ago");
        return origin.Start switch
        {
            DeletionStart.Later => $"The time of the deletion of {Name} is not recorded. The newest backup that has it is of {time}.",
            DeletionStart.Earlier => $"The deletion of {origin.Name} began before the backup of {time}, which lacks what was gone by then.",
            _ when origin.Name == Name => $"{Name} was deleted at {time}.",
            _ => $"{Name} was deleted with {origin.Name} at {time}. `{origin.Command}` restores all of that.",
        };
    }
}

/// <summary>Whether a deletion began within, before or after the period that one bundle and its segments cover.</summary>
internal enum DeletionStart
{
    Seen,
    Earlier,
    Later,
}

/// <param name="Name">The object's name, with its kind spelled as in etcd's keys.</param>
/// <param name="Metadata">The uid is empty if no key of the backup decrypts the object, as with a KMS.</param>
/// <param name="Created">The etcd revision that created the object; 0 if it is in the bundle.</param>
internal sealed record TrackedObject(ObjectName Name, ObjectDeletionMetadata Metadata, long Created);

/// <summary>A deletion in the list of <c>cpctl undelete</c>.</summary>
/// <param name="Cause">The object whose deletion started the cascade, if the filter does not select that object.</param>
/// <param name="TookAlong">How many objects of each kind the deletion cascaded to.</param>
/// <param name="ExistsAgain">Whether the backup's latest state has another object of that name.</param>
public sealed record DeletionSummary(
    ObjectName Name,
    DateTimeOffset Time,
    ObjectName? Cause,
    IReadOnlyList<KeyValuePair<string, int>> TookAlong,
    bool ExistsAgain,
    string Command
)
{
    /// <summary>Summarizes <see cref="TookAlong"/> as a total and the three most frequent kinds; null if nothing cascaded.</summary>
    public string? Extent =>
        TookAlong.Count == 0
            ? null
            : $"{TookAlong.Sum(kind => kind.Value)}: "
                + string.Join(", ", TookAlong.Take(3).Select(kind => $"{kind.Key.Split('.')[0]} ({kind.Value})"))
                + (TookAlong.Count > 3 ? ", ..." : "");
}
