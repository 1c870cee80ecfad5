using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Cpctl.Etcd.Client;

/// <summary>
/// One etcd member at exactly one endpoint. No call is retried, every call has a deadline, every failure is an <see cref="EtcdException"/>.
/// </summary>
public sealed partial class EtcdMember : IDisposable
{
    private readonly GrpcChannel _channel;
    private readonly Func<GrpcChannel> _channelForLongCall;
    private readonly Etcdserverpb.Cluster.ClusterClient _cluster;
    private readonly Etcdserverpb.Maintenance.MaintenanceClient _maintenance;
    private readonly KV.KVClient _keyValues;
    private readonly EtcdTimeouts _timeouts;

    /// <summary>Connects at the first call, not here.</summary>
    /// <param name="endpoint">https://host:port; the host must be in the member's certificate.</param>
    /// <param name="credentials">Stays the caller's: dispose it after this.</param>
    public EtcdMember(Uri endpoint, EtcdCredentials credentials, EtcdTimeouts? timeouts = null)
        : this(
            endpoint,
            forLongCall => EtcdChannel.Create(endpoint, credentials, timeouts ?? EtcdTimeouts.Default, forLongCall),
            timeouts ?? EtcdTimeouts.Default
        ) { }

    /// <param name="endpoint">Named in errors.</param>
    /// <param name="channel">Makes a channel to that endpoint, as <see cref="EtcdChannel.Create"/> does; this disposes it.</param>
    /// <param name="timeouts">Of each call.</param>
    internal EtcdMember(Uri endpoint, Func<bool, GrpcChannel> channel, EtcdTimeouts timeouts)
    {
        Endpoint = endpoint;
        _timeouts = timeouts;
        _channel = channel(false);
        _channelForLongCall = () => channel(true);
        _cluster = new Etcdserverpb.Cluster.ClusterClient(_channel);
        _maintenance = new Etcdserverpb.Maintenance.MaintenanceClient(_channel);
        _keyValues = new KV.KVClient(_channel);
    }

    public Uri Endpoint { get; }

    /// <summary>Answers also without a leader and on a learner: it says nothing about the cluster's health.</summary>
    public async Task<MemberStatus> StatusAsync(CancellationToken cancellationToken)
    {
        var answer = await CallAsync(o => _maintenance.StatusAsync(new StatusRequest(), o), _timeouts.Read, cancellationToken);
        var header = Sent(answer.Header);
        return new MemberStatus(
            header.ClusterId,
            header.MemberId,
            answer.Version,
            answer.DbSize,
            answer.DbSizeInUse,
            answer.Leader,
            answer.RaftTerm,
            answer.RaftIndex,
            answer.RaftAppliedIndex,
            answer.IsLearner,
            header.Revision,
            [.. answer.Errors]
        )
        {
            Storage = StorageState.Of(answer),
        };
    }

    /// <summary>
    /// A read through a quorum: it succeeds only when this member has a leader and a majority behind it. A learner refuses it.
    /// </summary>
    public async Task ProbeAsync(CancellationToken cancellationToken) =>
        await CallAsync(
            o => _keyValues.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("health"), CountOnly = true }, o),
            _timeouts.Read,
            cancellationToken
        );

    public void Dispose() => _channel.Dispose();

    /// <summary>A part of an answer that etcd never leaves out.</summary>
    /// <exception cref="EtcdException">It is missing: something else answers there.</exception>
    private T Sent<T>(T? part)
        where T : class =>
        part ?? throw new EtcdException(EtcdFailure.Unreachable, Endpoint, "the server is not etcd: a part of its answer is missing");

    /// <summary>For a call that reads the whole database.</summary>
    private async Task<T> LongCallAsync<T>(Func<GrpcChannel, CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken)
    {
        using var channel = _channelForLongCall();
        return await CallAsync(options => call(channel, options), _timeouts.WholeDatabase, cancellationToken);
    }

    private async Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> call, TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();

        // gRPC measures deadlines with the system clock: no other would do.
        var deadline = TimeProvider.System.GetUtcNow().UtcDateTime + timeout;
        try
        {
            using var running = call(new CallOptions(deadline: deadline, cancellationToken: cancellationToken));
            return await running.ResponseAsync;
        }
        catch (RpcException) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        catch (RpcException e)
        {
            throw EtcdException.From(Endpoint, e);
        }
    }
}
