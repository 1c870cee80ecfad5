using Cpctl.Api.Contract.Resources;
using Etcdserverpb;
using MaintenanceClient = Etcdserverpb.Maintenance.MaintenanceClient;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    /// <summary>Hashes all keys up to <paramref name="revision"/>. A fixed revision lets members be compared during writes.</summary>
    public async Task<EtcdHash> HashAsync(long revision, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(revision);
        var answer = await HashAsync(new HashKVRequest { Revision = revision }, cancellationToken);
        return new EtcdHash(answer.Hash, revision, answer.CompactRevision);
    }

    /// <summary>
    /// Hashes all current keys of a member that receives no writes. The request names no revision, because older etcd releases reject one
    /// that equals the compaction revision.
    /// </summary>
    public async Task<EtcdHash> HashNowAsync(CancellationToken cancellationToken)
    {
        var answer = await HashAsync(new HashKVRequest(), cancellationToken);
        return new EtcdHash(answer.Hash, Required(answer.Header).Revision, answer.CompactRevision);
    }

    public async Task<IReadOnlyList<EtcdAlarm>> AlarmsAsync(CancellationToken cancellationToken)
    {
        var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get, Alarm = AlarmType.None };
        var answer = await CallAsync(o => _maintenance.AlarmAsync(request, o), _timeouts.Read, cancellationToken);
        return [.. answer.Alarms.Select(a => new EtcdAlarm(a.MemberID, ToKind(a.Alarm)))];
    }

    /// <summary>Disarms one alarm. etcd raises NoSpace again at the next write unless space was reclaimed.</summary>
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
    /// Discards all history before <paramref name="revision"/> and returns when it is physically removed. Watches and paged lists at older
    /// revisions must restart.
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
            // Ignore the error: another client has already compacted this revision.
        }
    }

    /// <summary>Rewrites this member's database without free pages. The member serves nothing meanwhile (7.5 s for 1.3 GiB).</summary>
    public async Task DefragmentAsync(CancellationToken cancellationToken) =>
        await LongCallAsync((channel, o) => new MaintenanceClient(channel).DefragmentAsync(new DefragmentRequest(), o), cancellationToken);

    /// <summary>
    /// Whether a downgrade of the cluster is enabled. Sends a Validate request, which changes nothing. Always false before etcd 3.5, which
    /// does not support downgrades.
    /// </summary>
    /// <param name="to">The minor release before the cluster's, such as "3.5.0"; etcd validates no other target.</param>
    public async Task<bool> IsDowngradeEnabledAsync(string to, CancellationToken cancellationToken)
    {
        var request = new DowngradeRequest { Action = DowngradeRequest.Types.DowngradeAction.Validate, Version = to };
        try
        {
            await CallAsync(o => _maintenance.DowngradeAsync(request, o), _timeouts.Read, cancellationToken);
            return false;
        }
        catch (EtcdException e) when (e.Failure == EtcdFailureKind.Refused)
        {
            return e.Reason.Contains("downgrade job in progress", StringComparison.Ordinal);
        }
    }

    /// <summary>
    /// Enables a downgrade of etcd to the minor release of <paramref name="to"/>. Every member then converts its data for that release,
    /// which takes some seconds. etcd's leader ends the downgrade when all members run that release.
    /// </summary>
    public async Task EnableDowngradeAsync(ReleaseVersion to, CancellationToken cancellationToken)
    {
        var request = new DowngradeRequest { Action = DowngradeRequest.Types.DowngradeAction.Enable, Version = $"{to with { Patch = 0 }}" };
        await CallAsync(o => _maintenance.DowngradeAsync(request, o), _timeouts.Change, cancellationToken);
    }

    /// <summary>Cancels a downgrade: the storage version returns to the oldest member's release.</summary>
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
