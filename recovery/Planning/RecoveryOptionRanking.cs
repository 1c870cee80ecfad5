namespace Cpctl.Recovery.Planning;

/// <summary>
/// Orders recovery options (surviving etcd data and backups) by their last write. Timestamps alone can mislead: clocks differ, and etcd
/// data is dated only to the second. So, for one etcd cluster id, no option ranks below another whose writes it contains. Pure.
/// </summary>
internal sealed class RecoveryOptionRanking
{
    private readonly List<RecoveryOption> _readable;

    public RecoveryOptionRanking(IReadOnlyList<RecoveryOption> options)
    {
        _readable = [.. options.Where(option => option.Disk?.Damage is null && option.Time is not null)];

        // On a tie, a surviving node's etcd data wins over a backup, because a quorum recovery keeps the cluster's nodes.
        Ranked =
        [
            .. options
                .Select(option => option.Time is null ? option : option with { Time = Covered(option).Max(other => other.Time) })
                .OrderByDescending(option => option.Time ?? (MayBeNewest(option) ? DateTimeOffset.MaxValue : DateTimeOffset.MinValue))
                .ThenByDescending(Revision)
                .ThenByDescending(option => (option.Disk?.Epoch, option.Disk?.Term, option.Disk?.Index))
                .ThenBy(option => option.Disk?.Objection is not null),
        ];
    }

    /// <summary>The recovery options, newest data first.</summary>
    public IReadOnlyList<RecoveryOption> Ranked { get; }

    public static bool HaveOneHistory(SurvivingMember one, SurvivingMember other) =>
        (one.LastWrite?.History, other.LastWrite?.History) is ({ } first, { } second) ? first == second : one.Epoch == other.Epoch;

    /// <summary>Whether the first option is known to have writes that the second lacks.</summary>
    public bool IsNewer(RecoveryOption option, RecoveryOption than) =>
        option.Time is not null && than.Time is not null && (IsComparable(option, than) ? !Covers(than, option) : option.Time > than.Time);

    private static LastEtcdWrite? LastWriteOf(RecoveryOption option) => option.Disk?.LastWrite ?? option.Backup?.LastWrite;

    private static bool IsComparable(RecoveryOption one, RecoveryOption other) =>
        (LastWriteOf(one), LastWriteOf(other)) is ({ History: { } first, Revision: not null }, { History: { } second, Revision: not null })
        && first == second;

    /// <summary>Whether one Raft log is at least as up to date as another: by term, then by index (Raft paper, section 5.4.1).</summary>
    private static bool HasLogOf(SurvivingMember one, SurvivingMember other) =>
        (one.Term, one.Index).CompareTo((other.Term, other.Index)) >= 0;

    /// <summary>
    /// Whether a member's undated etcd data may be the newest, and so ranks first. It may, unless a member with dated data has a later
    /// epoch, or a Raft log that is at least as up to date.
    /// </summary>
    private bool MayBeNewest(RecoveryOption option) =>
        option.Disk is { Damage: null } disk
        && !_readable.Exists(other => other.Disk is { } one && (one.Epoch == disk.Epoch ? HasLogOf(one, disk) : one.Epoch > disk.Epoch));

    private IEnumerable<RecoveryOption> Covered(RecoveryOption option) =>
        _readable.Where(other => IsComparable(option, other) && Covers(option, other)).Append(option);

    private bool Covers(RecoveryOption option, RecoveryOption other) =>
        (option.Disk, other.Disk) is ({ } one, { } second) ? HasLogOf(one, second) : Revision(option) >= Revision(other);

    /// <summary>
    /// Estimates the etcd revision that an option reaches. A member's database may lag behind its Raft log, so this takes the highest
    /// revision among the members whose logs are contained in this member's log.
    /// </summary>
    private long? Revision(RecoveryOption option) =>
        _readable
            .Where(other => (option.Disk, other.Disk) is ({ } one, { } second) && IsComparable(option, other) && HasLogOf(one, second))
            .Append(option)
            .Max(other => LastWriteOf(other)?.Revision);
}
