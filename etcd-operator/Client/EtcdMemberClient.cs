using Cpctl.KubeClient;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace Cpctl.Etcd.Client;

/// <summary>
/// A client for one etcd member at exactly one endpoint. No call is retried, every call has a deadline, every failure is an
/// <see cref="EtcdException"/>.
/// </summary>
public sealed partial class EtcdMemberClient : IDisposable
{
    private readonly ChannelBase _channel;
    private readonly Func<ChannelBase> _channelForLongCall;
    private readonly Etcdserverpb.Cluster.ClusterClient _cluster;
    private readonly Etcdserverpb.Maintenance.MaintenanceClient _maintenance;
    private readonly KV.KVClient _keyValues;
    private readonly EtcdTimeouts _timeouts;
    private readonly Lazy<HttpClient> _http = new(() => new HttpClient());

    /// <summary>Creates a client for one etcd member. It connects at the first call.</summary>
    /// <param name="endpoint">https://host:port; the host must be in the member's certificate.</param>
    /// <param name="credentials">Owned by the caller, who must dispose it after this object.</param>
    public EtcdMemberClient(Uri endpoint, EtcdCredentials credentials, EtcdTimeouts? timeouts = null)
        : this(
            endpoint,
            forLongCall => EtcdGrpcChannelFactory.Create(endpoint, credentials, timeouts ?? EtcdTimeouts.Default, forLongCall),
            timeouts ?? EtcdTimeouts.Default
        ) => _http = new(() => EtcdGrpcChannelFactory.CreateHttp(credentials));

    /// <param name="channel">
    /// Creates a channel to the endpoint, as <see cref="EtcdGrpcChannelFactory.Create"/> does. This object disposes the channel.
    /// </param>
    /// <param name="timeouts">The deadlines of calls.</param>
    internal EtcdMemberClient(Uri endpoint, Func<bool, ChannelBase> channel, EtcdTimeouts timeouts)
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

    /// <summary>Gets the member's status. Learners and members without a leader also answer, so success does not prove health.</summary>
    public async Task<MemberStatus> StatusAsync(CancellationToken cancellationToken)
    {
        var answer = await CallAsync(o => _maintenance.StatusAsync(new StatusRequest(), o), _timeouts.Read, cancellationToken);
        var header = Required(answer.Header);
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
            Storage = StorageVersionStatus.Of(answer),
        };
    }

    /// <summary>
    /// Performs a linearizable read, which succeeds only when this member has a leader with a quorum. A learner rejects it.
    /// </summary>
    public async Task ProbeAsync(CancellationToken cancellationToken) =>
        await CallAsync(
            o => _keyValues.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("health"), CountOnly = true }, o),
            _timeouts.Read,
            cancellationToken
        );

    public void Dispose()
    {
        ((IDisposable)_channel).Dispose();
        if (_http.IsValueCreated)
            _http.Value.Dispose();
    }

    /// <summary>Returns a response field that etcd always sets.</summary>
    /// <exception cref="EtcdException">The field is missing, so the server is not etcd.</exception>
    private T Required<T>(T? part)
        where T : class =>
        part ?? throw new EtcdException(EtcdFailureKind.Unreachable, Endpoint, "the server is not etcd: a part of its answer is missing");

    /// <summary>Runs a call that reads the whole database, on its own channel with keep-alive pings.</summary>
    private async Task<T> LongCallAsync<T>(Func<ChannelBase, CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken)
    {
        var channel = _channelForLongCall();
        using var connection = (IDisposable)channel;
        return await CallAsync(options => call(channel, options), _timeouts.WholeDatabase, cancellationToken);
    }

    private async Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> call, TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();

        // Use the network layer's clock for the deadline, because gRPC compares the deadline with that clock.
        var deadline = Network.Current.Time.GetUtcNow().UtcDateTime + timeout;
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
