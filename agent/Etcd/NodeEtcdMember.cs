using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using static System.FormattableString;

namespace Cpctl.Agent.Etcd;

/// <summary>Observes and manages this node's etcd member through membership.json, the data directory and gRPC.</summary>
internal sealed class NodeEtcdMember : INodeEtcdMember, IDisposable
{
    /// <summary>
    /// Short timeouts for asking other etcd members whether the cluster was restored. An unreachable one may be tried every few seconds.
    /// </summary>
    private static readonly EtcdTimeouts EpochProbeTimeouts = new() { Connect = TimeSpan.FromSeconds(1), Read = TimeSpan.FromSeconds(1) };

    private readonly NodePaths _paths;
    private readonly NodeIdentity _node;
    private readonly EtcdMemberFiles _files;
    private readonly EtcdClientPool _pool;
    private readonly ClusterObserver _observer;
    private readonly EtcdClientPool _epochProbePool;
    private readonly ClusterEpochProbe _epochProbe;
    private readonly EtcdExitCauseReader _exits;
    private readonly EtcdInconsistencyCheck _judge;
    private readonly EtcdGracefulStop _drain;
    private readonly TemporaryQuotaPoller _rooms;
    private readonly EtcdMetrics _metrics;
    private readonly TimeProvider _time;
    private ClusterView _view = ClusterView.Unknown("not asked yet");
    private EtcdObserverInputs _hints = new([], 1, false);
    private TemporaryQuotaState? _room;
    private DateTimeOffset _lastHealthy = DateTimeOffset.MinValue;

    public NodeEtcdMember(NodePaths paths, NodeIdentity node, ICri cri, EtcdMetrics metrics, TimeProvider time)
    {
        _paths = paths;
        _node = node;
        _time = time;
        _files = new EtcdMemberFiles(paths, node, time);
        _pool = new EtcdClientPool(EtcdCredentialFiles.Agent(paths));
        _observer = new ClusterObserver(_pool);
        _epochProbePool = new EtcdClientPool(EtcdCredentialFiles.Agent(paths), EpochProbeTimeouts);
        _epochProbe = new ClusterEpochProbe(_epochProbePool, time);
        _exits = new EtcdExitCauseReader(paths, cri, time);
        _judge = new EtcdInconsistencyCheck(_pool, time);
        _drain = EtcdGracefulStop.OfNode(cri, time);
        _rooms = new TemporaryQuotaPoller(_pool, time);
        _metrics = metrics;
    }

    public EtcdClusterStatus? Cluster => _view.Members.Count == 0 ? null : EtcdClusterStatusBuilder.Of(_view, [], _hints.Epoch);

    public EtcdNodeStatus? Node => EtcdStatusMapper.Node(_view, _files.TryLoad(), _files.PeerUrl, _hints.Epoch, _files.Data.ReceivedBytes);

    public IReadOnlyList<string> Endpoints => _view.IsLinearizable ? [.. _view.Members.SelectMany(member => member.Info.ClientUrls)] : [];

    public async Task<ObservedEtcdMember> ObserveAsync(
        IReadOnlyList<RuntimePod> pods,
        EtcdObserverInputs hints,
        CancellationToken cancellationToken
    )
    {
        var identity = _files.Identity();
        var id = EtcdMemberListStateRule.IdOf(identity);
        _view = (await ObserveClusterAsync(identity, hints, cancellationToken)).WithPublishedStatus(hints.Published);
        hints = _hints;
        _metrics.Record(_view);
        _room = await _rooms.ObserveAsync(_view, hasRoom: identity?.RoomBytes is not null, cancellationToken);
        var own = id is { } known ? _view.Find(known) : null;
        if (identity?.RoomBytes is not null && own is not null)
            await RequestRoomAsync(own.Id, cancellationToken);

        var health = own switch
        {
            { IsHealthy: true } => PodHealth.Good,
            _ => PodHealth.Bad(own?.Problem ?? _view.Problem ?? "it is not a member"),
        };
        var data = _files.Data;
        var remembers = identity is null && data.HasLog && EtcdMemberListStateRule.Remembers(_view, data.TryReadStamp());
        if (health.IsHealthy)
            _lastHealthy = _time.GetUtcNow();

        var end = health.IsHealthy ? EtcdExitDiagnosis.Good : await _exits.FindAsync(pods, _lastHealthy, cancellationToken);
        return new ObservedEtcdMember
        {
            HasIdentity = identity is not null,
            Pending = hints.Pending,
            HasStarted = identity?.HasStarted ?? false,
            SkipsContentCheck = identity?.SkipsContentCheck ?? false,
            HasData = data.HasLog,
            WrittenFor = EtcdClusterVersion.TryRead(_paths.EtcdDataDirectory),
            State = remembers ? EtcdMemberListState.Remembered : EtcdMemberListStateRule.Of(_view, identity, _files.PeerUrl, hints.Epoch),
            IdentityIsStale =
                own is { Info.HasStarted: false } && identity!.InitialCluster != _files.Invitation(_view, _hints.Epoch)?.InitialCluster,
            Refusal = end.Refusal,
            Damage = end.Damage,
            Content =
                end.Refusal == EtcdStartRefusal.InconsistentData && id is { } judged
                    ? await _judge.JudgeAsync(_view, judged, end, cancellationToken)
                    : null,
            HasNoMajority = _view.HasNoMajority,
            Health = health,
            IsLeader = own is not null && _view.Leader?.Id == own.Id,
            HasOtherVoters = id is { } self && _view.SuccessorOf(self) is not null,
            Backends = [.. Backends(id)],
            Gate = id is { } member ? QuorumRules.MayRestart(_view, member, hints.AllowOutage) : GateDecision.Allow("it is not a member"),
            RestartWithRoom = own is { IsHealthy: true } ? RestartWithRoom(own.Id, identity?.RoomBytes) : null,
            IsFull = _view.Alarms.Any(alarm => alarm.Kind == EtcdAlarmKind.NoSpace),
            BootstrapMemberLeads = _view.Leader?.Info.Name == MembershipRequests.BootstrapName,
            BootstrapMemberIsGone = TemporaryEtcdCleaner.IsGone(_view, _node),
        };
    }

    public void WriteIdentity() => _files.WriteIdentity(_view, _hints.Epoch, _room?.Request?.QuotaBytes);

    public void MarkStarted() => _files.MarkStarted();

    public void SkipContentCheck(bool skip) => _files.SkipContentCheck(skip);

    public void SetRoom(long bytes) => _files.SetRoom(bytes);

    public void Archive(bool identity) => _files.Archive(identity);

    public async Task MoveLeadershipAsync(CancellationToken cancellationToken)
    {
        if (EtcdMemberListStateRule.IdOf(_files.TryLoad()) is { } id && _view.SuccessorOf(id) is { } successor)
            await _pool.At(EtcdUrls.Client(_node.Ip)).MoveLeaderAsync(successor.Id, cancellationToken);
    }

    public Task DrainAsync(string containerId, CancellationToken cancellationToken) => _drain.StopAsync(containerId, cancellationToken);

    public void Dispose()
    {
        _pool.Dispose();
        _epochProbePool.Dispose();
    }

    /// <summary>Records in etcd the raised quota with which a restored member was started, so that joining members use it too.</summary>
    private async Task RequestRoomAsync(ulong member, CancellationToken cancellationToken)
    {
        try
        {
            if (_room?.MissingRequest(member, _hints.QuotaBytes, _time.GetUtcNow()) is { } request)
                await _pool.At(EtcdUrls.Client(_node.Ip)).AddRoleAsync(request.RoleName, cancellationToken);
        }
        catch (EtcdException e)
        {
            TrackedWorkAttempt.Fail(e);
        }
    }

    /// <summary>Reports a temporary quota as a notice. Returns the quota to restart with: 0 for the spec's, null for no restart.</summary>
    private long? RestartWithRoom(ulong member, long? recorded)
    {
        var quota = _hints.QuotaBytes;
        if (quota == 0 || _room is not { } room)
            return null;

        var running = room.Quotas[member];
        if (running > quota && recorded is not null)
        {
            Notice(
                "keeping etcd within its quota",
                Invariant($"`cpctl etcd make-room` has raised it from {quota >> 20} to {running >> 20} MiB"),
                Invariant($"It returns after --keep, when the data is below {TemporaryQuotaState.DataPercent} %. See `cpctl etcd usage`.")
            );
        }
        else if (running == quota && recorded is not null && (recorded <= quota || room.Request is null))
        {
            // Clear the temporary quota: the spec's quota is now at least as large, or the request ended before etcd restarted.
            _files.SetRoom(0);
        }

        var next = room.RestartWith(member, quota, _hints.AllowOutage, _time.GetUtcNow());
        var missing = next is { } bytes and > 0 ? room.DiskNeededFor(bytes) - FileSystemSpace.FreeIn(_paths.EtcdDataDirectory) : 0;
        if (missing <= 0)
            return next;

        Notice("making room in etcd", Invariant($"its disk lacks {(missing >> 20) + 1} MiB"), "Free that space.");
        return null;

        static void Notice(string activity, string error, string remedy) =>
            FailureTracker.Current?.Notice(activity, new FailingActivityStatus { Error = error, Remedy = remedy }, TimeSpan.FromMinutes(1));
    }

    private IEnumerable<string> Backends(ulong? own) =>
        _view
            .Voters.Where(voter => voter.Id != own && voter.IsHealthy)
            .OrderByDescending(voter => voter.Id == _view.Leader?.Id)
            .Select(voter => voter.Info.ClientUrl)
            .OfType<string>();

    private async Task<ClusterView> ObserveClusterAsync(
        MemberIdentity? identity,
        EtcdObserverInputs hints,
        CancellationToken cancellationToken
    )
    {
        _hints = hints;
        try
        {
            // Ask several members: after a disaster recovery, the replaced nodes may boot again and answer as the old etcd cluster.
            var (choice, view) = await _epochProbe.ObserveAsync(
                _observer,
                EndpointsToAsk(identity, hints),
                MemberId.TryParse(identity?.ClusterId, out var own) ? own : null,
                identity?.Epoch ?? hints.Epoch,
                cancellationToken
            );
            _hints = hints with { Epoch = Math.Max(hints.Epoch, choice.Epoch) };
            return view;
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            // Missing or broken certificates are reissued within a minute; until then the cluster's state is unknown.
            return ClusterView.Unknown(e.Message);
        }
    }

    private HashSet<string> EndpointsToAsk(MemberIdentity? identity, EtcdObserverInputs hints)
    {
        var endpoints = new HashSet<string>(hints.Endpoints, StringComparer.OrdinalIgnoreCase);
        if (identity is not null)
        {
            endpoints.Add(EtcdUrls.Local);
            endpoints.UnionWith(identity.ClientUrlsOfInitialCluster());
        }

        if (File.Exists(_paths.BootstrapEtcdEndpointFile))
            endpoints.Add(File.ReadAllText(_paths.BootstrapEtcdEndpointFile).Trim());

        return endpoints;
    }
}
