using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Simulation.Kernel;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace Cpctl.Simulation.Etcd;

/// <summary>
/// A running etcd. Like etcd, it serves no client until it has had a leader once; its client port is closed until then. If it loses the
/// leader later, it still answers from its own state.
/// </summary>
internal sealed class EtcdMember(SimulatedProcess process, EtcdSettings settings, MemberEntry entry, EtcdDisk disk) : Server
{
    private const long EmptyDatabaseBytes = 20 << 10;
    private const int DefragmentSeconds = 6;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(7);

    private readonly TaskCompletionSource<int> _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasLog = disk.IndexAtStart > 0 && disk.IndexAtStart >= entry.Acknowledged.Index;
    private TimeSpan? _snapshotAt;
    private bool _isPublished;
    private bool _isStopping;
    private long _fileBytes;

    public EtcdCluster Cluster => entry.Cluster;

    public MemberEntry Entry => entry;

    public EtcdSettings Settings => settings;

    public Machine Machine => process.Machine;

    public DateTimeOffset StartedAt { get; } = process.Machine.Now;

    /// <summary>The open connections to peers, oldest first. They outlast the certificates with which they were made.</summary>
    public List<(EtcdMember Peer, TimeSpan Since)> Links { get; } = [];

    /// <summary>Whether the member had everything that is committed when the cluster last looked for cuts.</summary>
    public bool Follows { get; private set; }

    /// <summary>Whether this process has ended, or its member was removed.</summary>
    public bool HasLeft => entry.Running != this || entry.RemovedAt is not null;

    public bool HasLeader => Cluster.Leader is not null && Follows;

    /// <summary>Whether this is a voter that has a leader with a quorum now.</summary>
    public bool Serves => HasLeader && !entry.IsLearner && !_isStopping;

    /// <summary>A real member would serve nothing meanwhile. This one does.</summary>
    public bool IsDefragmenting { get; private set; }

    public RaftState Applied =>
        Follows ? Cluster.Committed
        : _hasLog ? entry.Acknowledged
        : RaftState.None;

    /// <summary>The size of the database file, which only a defragmentation reduces.</summary>
    public long FileBytes => _fileBytes = Math.Max(_fileBytes, UsedBytes);

    /// <summary>Completes with the exit code when etcd ends by itself.</summary>
    public Task<int> Exited => _exited.Task;

    public ResponseHeader Header =>
        new()
        {
            ClusterId = Cluster.Id,
            MemberId = entry.Id,
            Revision = Applied.Revision,
            RaftTerm = Applied.Term,
        };

    public override X509Certificate2Collection Certificates => settings.ServerChain;

    private long UsedBytes => EmptyDatabaseBytes + Cluster.Store.Bytes;

    private World World => process.World;

    public static RpcException Refusal(StatusCode code, string text) => new(new Status(code, $"etcdserver: {text}"));

    public override bool Admits(Caller caller) => settings.Admits(caller);

    public bool IsLinkedTo(MemberEntry? other) => other == entry || Links.Exists(link => link.Peer.Entry == other);

    /// <summary>Called at each tick while the leader reaches this member.</summary>
    public void CatchUp()
    {
        if (Follows || Exited.IsCompleted)
            return;

        if (!_hasLog && Cluster.Leader != entry)
        {
            // Only the leader of that term remembers what the member has acknowledged. A later one sends a snapshot.
            if (entry.Acknowledged.Term == Cluster.Term)
            {
                var range = $"tocommit({entry.Acknowledged.Index}) is out of range [lastIndex({disk.IndexAtStart})]";
                process.Log($"panic: {range}. Was the raft log corrupted, truncated, or lost?");
                _exited.SetResult(2);
                return;
            }

            _snapshotAt ??= World.Clock.Elapsed + TimeSpan.FromSeconds(2 * World.Random.NextDouble());
            if (World.Clock.Elapsed < _snapshotAt)
                return;
        }

        (Follows, _hasLog) = (true, true);
        if (!_isPublished && !_isStopping)
        {
            (_isPublished, entry.Name, entry.ClientUrls) = (true, settings.Name, [settings.ClientUrl]);
            Cluster.Commit();
            process.Log("""{"level":"info","msg":"published local member to cluster through raft"}""");
            if (!process.TryListen(settings.ClientPort, this))
                _exited.SetResult(1);
        }

        Save();
    }

    public void StopFollowing()
    {
        if (Follows)
            (entry.Acknowledged, Follows) = (Cluster.Committed, false);
    }

    public void StopServing()
    {
        _isStopping = true;
        process.Close(settings.ClientPort);
    }

    public void Save() => disk.Save(Applied);

    public void ExitAsRemoved()
    {
        process.Log("""{"level":"warn","msg":"server error","error":"the member has been permanently removed from the cluster"}""");
        process.Log("""{"level":"warn","msg":"data-dir used by this member must be removed"}""");
        _exited.TrySetResult(0);
    }

    /// <summary>Leaves the cluster at the moment at which the process ends. What the member has acknowledged is on its disk.</summary>
    public void End()
    {
        StopFollowing();
        Save();
        disk.Dispose();
        (entry.Running, _isStopping) = (null, true);
        Cluster.DropLostLinks();
    }

    public RpcException NotModelled(string what) => World.NotModelled($"etcd: {what}");

    /// <summary>Waits as a proposal or a linearizable read does.</summary>
    public async Task WaitForLeaderAsync(CancellationToken cancellationToken)
    {
        var end = World.Clock.Elapsed + RequestTimeout;
        while (!HasLeader)
        {
            if (World.Clock.Elapsed >= end)
                throw Refusal(StatusCode.Unavailable, "request timed out");
            await Cluster.Next.WaitAsync(cancellationToken);
        }
    }

    public override async Task<IMessage> CallAsync(IMessage request, CancellationToken cancellationToken)
    {
        Accept(isForLearners: request is StatusRequest or RangeRequest { Serializable: true });
        MemberRequests.Check(this, request);
        switch (request)
        {
            case StatusRequest:
                return OwnStatus();
            case MemberListRequest { Linearizable: false }:
                return new MemberListResponse { Header = Header, Members = { Applied.Members } };
            case RangeRequest { Serializable: true } or HashKVRequest:
                return KeyRequests.Answer(this, request);
            case DefragmentRequest:
                IsDefragmenting = true;
                await World.DelayAsync(DefragmentSeconds, process.Gone);
                (_fileBytes, IsDefragmenting) = (0, false);
                return new DefragmentResponse();
            case MoveLeaderRequest move:
                return await MemberRequests.MoveLeaderAsync(this, move.TargetID, process.Gone);
            default:
                // A proposal that reached the log may be committed after its deadline. One that found no leader is dropped.
                await WaitForLeaderAsync(Cluster.HasJustLostLeader ? process.Gone : cancellationToken);
                return MemberRequests.Answer(this, request) ?? KeyRequests.Answer(this, request);
        }
    }

    public override async IAsyncEnumerable<IMessage> StreamAsync(
        string method,
        IAsyncEnumerable<IMessage> requests,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        Accept(isForLearners: false);
        await foreach (var request in requests.WithCancellation(cancellationToken))
        {
            if (request is WatchRequest { CreateRequest: { } watch })
            {
                await foreach (var answer in KeyRequests.WatchAsync(this, watch, cancellationToken))
                    yield return answer;
            }
            else if (request is SnapshotRequest)
            {
                foreach (var part in disk.Snapshot(Applied).Chunk(32 << 10))
                    yield return new SnapshotResponse { Blob = UnsafeByteOperations.UnsafeWrap(part) };
            }
            else
            {
                throw NotModelled(method);
            }
        }
    }

    public override Task<HttpResponseMessage> HandleAsync(ServerRequest request, CancellationToken cancellationToken) =>
        new EtcdHttpPort { Member = this }.HandleAsync(request, cancellationToken);

    private void Accept(bool isForLearners)
    {
        Cluster.NoticeCuts();
        if (_isStopping)
            throw new RpcException(new Status(StatusCode.Unavailable, "the connection is draining"));
        if (entry.IsLearner && !isForLearners)
            throw Refusal(StatusCode.Unavailable, "rpc not supported for learner");
    }

    private StatusResponse OwnStatus()
    {
        var applied = Applied;
        var status = new StatusResponse
        {
            Header = Header,
            Version = $"{settings.Version}",
            DbSize = FileBytes,
            DbSizeInUse = UsedBytes,
            Leader = HasLeader ? Cluster.Leader!.Id : 0,
            RaftTerm = applied.Term,
            RaftIndex = applied.Index,
            RaftAppliedIndex = applied.Index,
            IsLearner = entry.IsLearner,
        };
        if (!HasLeader)
            status.Errors.Add("etcdserver: no leader");
        status.Errors.Add(Cluster.Alarms.Select(alarm => $"memberID:{alarm.MemberID} alarm:{alarm.Alarm.ToString().ToUpperInvariant()} "));

        // etcd 3.6 added the storage version as field 11, which the generated class lacks.
        if (applied.Version is { Minor: >= 6 } storage)
            status.MergeFrom(new ProtoWriter().Bytes(11, Encoding.UTF8.GetBytes($"{storage}")).ToArray());
        return status;
    }
}
