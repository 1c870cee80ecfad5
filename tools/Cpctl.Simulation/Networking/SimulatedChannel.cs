using System.Net.Sockets;
using System.Threading.Channels;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.Simulation.Kernel;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace Cpctl.Simulation.Networking;

/// <summary>Hands gRPC messages to a simulated server: by https to etcd, and by http to the container runtime's socket.</summary>
internal sealed class SimulatedChannel(SimulatedProcess client, Uri address, SocketsHttpHandler settings)
    : ChannelBase(address.Authority),
        IDisposable
{
    private static readonly string[] Reads = ["Status", "List", "Get", "Hash", "Version", "TimeToLive"];

    private readonly ConnectionPool _pool = new(client, settings, EtcdTimeouts.Default.Lost);
    private bool _wasSilent;
    private bool _isDisposed;

    public override CallInvoker CreateCallInvoker() => new Invoker(this);

    public void Dispose() => _isDisposed = true;

    private static bool IsWrite(string method, IMessage request) =>
        request is not (RangeRequest or AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Get })
        && !Array.Exists(Reads, part => method.Contains(part, StringComparison.Ordinal));

    private async Task<(Connection? Connection, Exception? Failure)> ConnectAsync(CancellationToken cancellationToken)
    {
        if (address.Scheme != Uri.UriSchemeHttps)
            return await _pool.GetAsync("localhost", SimulatedNetwork.RuntimePort, name: null, cancellationToken);

        // These are the limits of EtcdOnDemandConnector, which waits only briefly for a machine that did not answer last time.
        _pool.ConnectTimeout = _wasSilent ? TimeSpan.FromMilliseconds(100) : settings.ConnectTimeout * 0.75;
        var result = await _pool.GetAsync(address.IdnHost, address.Port, address.IdnHost, cancellationToken);
        var isSilent = result.Failure is OperationCanceledException && !cancellationToken.IsCancellationRequested;
        _wasSilent = isSilent || (_wasSilent && result.Connection is null);
        return isSilent
            ? (null, new IOException("Error connecting to the server.", new SocketException((int)SocketError.TimedOut)))
            : result;
    }

    /// <summary>Applies a call's deadline, and reports failures as Grpc.Net.Client does.</summary>
    /// <param name="open">The connection of a stream that has begun; null to connect.</param>
    private async Task<Task<T>> TryAsync<T>(CallOptions options, Connection? open, Func<Connection, CancellationToken, Task<T>> call)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var left = options.Deadline is { } end
            ? TimeSpan.FromTicks(Math.Max(0, (end - client.Machine.Now.UtcDateTime).Ticks))
            : Timeout.InfiniteTimeSpan;
        using var limit = new TimeoutToken(left, client.Time, options.CancellationToken);
        var (connection, failure) = open is null ? await ConnectAsync(limit.Token) : (open, null);
        if (connection is not null)
        {
            var calling = call(connection, limit.Token);
            await ((Task)calling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            failure = calling.IsCanceled ? new OperationCanceledException() : calling.Exception?.InnerException;
            if (failure is null)
                return Task.FromResult(await calling);
            if (failure is not (OperationCanceledException or IOException))
                return Task.FromException<T>(failure);
        }

        var status =
            failure is OperationCanceledException
                ? new Status(limit.TimedOut ? StatusCode.DeadlineExceeded : StatusCode.Cancelled, "", failure)
                : new Status(StatusCode.Unavailable, $"Error starting gRPC call. {failure!.Message}", failure);
        return Task.FromException<T>(new RpcException(status));
    }

    private Task<T> CallAsync<T>(string method, IMessage request, CallOptions options) =>
        TryAsync(options, open: null, async (connection, token) =>
            {
                var (process, server) = connection.Route.Listener;
                return (T)await connection.ExchangeAsync(IsWrite(method, request), HandleAsync, token);

                // gRPC tells etcd the deadline. The runtime finishes what it has begun.
                async Task<IMessage> HandleAsync()
                {
                    var deadline = address.Scheme == Uri.UriSchemeHttps ? token : CancellationToken.None;
                    using var wanted = CancellationTokenSource.CreateLinkedTokenSource(process.Gone, deadline);
                    return await server.CallAsync(request, wanted.Token);
                }
            })
            .Unwrap();

    private sealed class Invoker(SimulatedChannel channel) : CallInvoker
    {
        private static readonly Task<Metadata> NoHeaders = Task.FromResult(Metadata.Empty);

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method,
            string? host,
            CallOptions options,
            TRequest request
        ) => new(channel.CallAsync<TResponse>(method.Name, (IMessage)request, options), NoHeaders, Success, NoTrailers, () => { });

        public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method,
            string? host,
            CallOptions options,
            TRequest request
        )
        {
            var call = new StreamCall<TRequest, TResponse>(channel, method.FullName, options);
            _ = call.WriteAsync(request, CancellationToken.None);
            _ = call.CompleteAsync();
            return new(call, NoHeaders, Success, NoTrailers, call.Dispose);
        }

        public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method,
            string? host,
            CallOptions options
        )
        {
            var call = new StreamCall<TRequest, TResponse>(channel, method.FullName, options);
            return new(call, call, NoHeaders, Success, NoTrailers, call.Dispose);
        }

        public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method,
            string? host,
            CallOptions options
        ) => throw new NotSupportedException(method.FullName);

        public override TResponse BlockingUnaryCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method,
            string? host,
            CallOptions options,
            TRequest request
        ) => throw new NotSupportedException(method.FullName);

        private static Status Success() => Status.DefaultSuccess;

        private static Metadata NoTrailers() => Metadata.Empty;
    }

    /// <summary>A call with a stream of responses. It reaches the server when the client first reads.</summary>
    private sealed class StreamCall<TRequest, TResponse>(SimulatedChannel channel, string method, CallOptions options)
        : IAsyncStreamReader<TResponse>,
            IClientStreamWriter<TRequest>,
            IDisposable
    {
        private readonly Channel<IMessage> _requests = Channel.CreateUnbounded<IMessage>();
        private readonly CancellationTokenSource _ended = new();
        private Connection? _connection;
        private IAsyncEnumerator<IMessage>? _answers;
        private Task _moving = Task.CompletedTask;

        public TResponse Current => (TResponse)_answers!.Current;

        public WriteOptions? WriteOptions { get; set; }

        public Task<bool> MoveNext(CancellationToken cancellationToken) =>
            channel
                .TryAsync(
                    cancellationToken.CanBeCanceled ? options.WithCancellationToken(cancellationToken) : options,
                    _connection,
                    NextAsync
                )
                .Unwrap();

        public Task WriteAsync(TRequest message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(TRequest message, CancellationToken cancellationToken) =>
            _requests.Writer.WriteAsync((IMessage)message!, CancellationToken.None).AsTask();

        public Task CompleteAsync() => Task.FromResult(_requests.Writer.TryComplete());

        public void Dispose() => _ = EndAsync();

        private async Task<bool> NextAsync(Connection connection, CancellationToken cancellationToken)
        {
            if (_connection is null)
            {
                _connection = connection;
                await _connection.TravelAsync(cancellationToken);
            }

            var next = _connection.Serve(ProduceAsync);
            _moving = next;
            return await _connection.ReceiveAsync(next, cancellationToken);
        }

        private async Task<bool> ProduceAsync()
        {
            _answers ??= _connection!
                .Route.Listener.Server.StreamAsync(method, _requests.Reader.ReadAllAsync(_ended.Token), _ended.Token)
                .GetAsyncEnumerator(_ended.Token);
            return await _answers.MoveNextAsync();
        }

        private async Task EndAsync()
        {
            await _ended.CancelAsync();
            await _moving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_answers is not null)
                await _answers.DisposeAsync();
            _ended.Dispose();
        }
    }
}
