using Cpctl.Api.Contract.Resources;
using Etcdserverpb;
using MaintenanceClient = Etcdserverpb.Maintenance.MaintenanceClient;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMember
{
    /// <summary>Hashes all keys up to <paramref name="revision"/>, given so that members can be compared while writes go on.</summary>
    public async Task<EtcdHash> HashAsync(long revision, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(revision);
        var answer = await HashAsync(new HashKVRequest { Revision = revision }, cancellationToken);
        return new EtcdHash(answer.Hash, revision, answer.CompactRevision);
    }

    /// <summary>
    /// Hashes all keys there are now: for a member that nobody writes to. At the very revision that it was compacted at, older members
    /// refuse a revision.
    /// </summary>
    public async Task<EtcdHash> HashNowAsync(CancellationToken cancellationToken)
    {
        var answer = await HashAsync(new HashKVRequest(), cancellationToken);
        return new EtcdHash(answer.Hash, Sent(answer.Header).Revision, answer.CompactRevision);
    }

    public async Task<IReadOnlyList<EtcdAlarm>> AlarmsAsync(CancellationToken cancellationToken)
    {
        var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get, Alarm = AlarmType.None };
        var answer = await CallAsync(o => _maintenance.AlarmAsync(request, o), _timeouts.Read, cancellationToken);
        return [.. answer.Alarms.Select(a => new EtcdAlarm(a.MemberID, ToKind(a.Alarm)))];
    }

    /// <summary>Takes one alarm back. etcd raises NoSpace again at the next write when space was not won back.</summary>
    public async Task DisarmAsync(EtcdAlarm alarm, CancellationToken cancellationToken)
    {
        var kind = alarm.Kind switch
        {
            EtcdAlarmKind.NoSpace => AlarmType.Nospace,
            EtcdAlarmKind.Corrupt => AlarmType.Corrupt,
            _ => throw new ArgumentException("an alarm of unknown kind cannot be disarmed", nameof(alarm)),
        };
        var request = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate,
            MemberID = alarm.MemberId,
            Alarm = kind,
        };
        await CallAsync(o => _maintenance.AlarmAsync(request, o), _timeouts.Change, cancellationToken);
    }

    /// <summary>
    /// Gives up all history before <paramref name="revision"/> and returns when it is gone from the database. Watches and lists that go on
    /// from there have to begin anew.
    /// </summary>
    public async Task CompactAsync(long revision, CancellationToken cancellationToken)
    {
        var request = new CompactionRequest { Revision = revision, Physical = true };
        try
        {
            await LongCallAsync((channel, o) => new KV.KVClient(channel).CompactAsync(request, o), cancellationToken);
        }
        catch (EtcdException e) when (e.Reason.Contains("required revision has been compacted", StringComparison.Ordinal))
        {
            // Somebody else was faster: that is what was wanted.
        }
    }

    /// <summary>Rewrites this member's database without holes. The member serves nothing meanwhile (measured: 7.5 s for 1.3 GiB).</summary>
    public async Task DefragmentAsync(CancellationToken cancellationToken) =>
        await LongCallAsync((channel, o) => new MaintenanceClient(channel).DefragmentAsync(new DefragmentRequest(), o), cancellationToken);

    /// <summary>
    /// Whether somebody has enabled a downgrade of the cluster: asks whether one could be, which changes nothing. False before 3.5, which
    /// has none.
    /// </summary>
    /// <param name="to">The release before the cluster's, "3.5.0": etcd answers for that one only.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<bool> IsDowngradeEnabledAsync(string to, CancellationToken cancellationToken)
    {
        var request = new DowngradeRequest { Action = DowngradeRequest.Types.DowngradeAction.Validate, Version = to };
        try
        {
            await CallAsync(o => _maintenance.DowngradeAsync(request, o), _timeouts.Read, cancellationToken);
            return false;
        }
        catch (EtcdException e) when (e.Failure == EtcdFailure.Refused)
        {
            return e.Reason.Contains("downgrade job in progress", StringComparison.Ordinal);
        }
    }

    /// <summary>
    /// Has every member prepare its data for the minor release of <paramref name="to"/>, which takes some seconds. The leader ends the
    /// downgrade when all members run that release.
    /// </summary>
    public async Task EnableDowngradeAsync(ReleaseVersion to, CancellationToken cancellationToken)
    {
        var request = new DowngradeRequest { Action = DowngradeRequest.Types.DowngradeAction.Enable, Version = $"{to with { Patch = 0 }}" };
        await CallAsync(o => _maintenance.DowngradeAsync(request, o), _timeouts.Change, cancellationToken);
    }

    /// <summary>Ends a downgrade: the data is written for the oldest member's release again.</summary>
    public async Task CancelDowngradeAsync(CancellationToken cancellationToken)
    {
        var request = new DowngradeRequest { Action = DowngradeRequest.Types.DowngradeAction.Cancel };
        await CallAsync(o => _maintenance.DowngradeAsync(request, o), _timeouts.Change, cancellationToken);
    }

    private static EtcdAlarmKind ToKind(AlarmType type) =>
        type switch
        {
            AlarmType.Nospace => EtcdAlarmKind.NoSpace,
            AlarmType.Corrupt => EtcdAlarmKind.Corrupt,
            _ => EtcdAlarmKind.Other,
        };

    private Task<HashKVResponse> HashAsync(HashKVRequest request, CancellationToken cancellationToken) =>
        LongCallAsync((channel, o) => new MaintenanceClient(channel).HashKVAsync(request, o), cancellationToken);
}
