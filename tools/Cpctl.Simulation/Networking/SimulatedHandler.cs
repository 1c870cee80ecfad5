using Cpctl.KubeClient;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Networking;

/// <summary>Sends HTTP requests to simulated servers.</summary>
/// <param name="timeout">Stands for HttpClient.Timeout, which is a real timer.</param>
internal sealed class SimulatedHandler(SimulatedProcess client, SocketsHttpHandler settings, TimeSpan timeout) : HttpMessageHandler
{
    /// <summary>Linux gives up on unacknowledged data after about this long.</summary>
    private readonly ConnectionPool _pool = new(client, settings, TimeSpan.FromMinutes(15));

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        TrySendAsync(request, cancellationToken).Unwrap();

    private async Task<Task<HttpResponseMessage>> TrySendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var url = request.RequestUri!;
        var (host, port) = url.Host == "agent" ? ("localhost", SimulatedNetwork.AgentSocketPort) : (url.IdnHost, url.Port);
        var name = url.Scheme is "https" or "wss" ? request.Headers.Host ?? host : null;
        using var limit = new TimeoutToken(timeout, client.Time, cancellationToken);
        var (connection, failure) = await _pool.GetAsync(host, port, name, limit.Token);
        if (connection is not null)
        {
            var exchange = ExchangeAsync(connection, request, limit.Token);
            await ((Task)exchange).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (exchange.IsCompletedSuccessfully)
                return Task.FromResult(await exchange);
            failure = exchange.Exception?.InnerException ?? new OperationCanceledException();
        }

        if (failure is OperationCanceledException && limit.Token.IsCancellationRequested)
        {
            // HTTP/1.1 can cancel a request only by closing its connection.
            if (request.Version.Major < 2)
                _pool.Forget(host, port);
            failure = cancellationToken.IsCancellationRequested
                ? new OperationCanceledException(cancellationToken)
                : ConnectionPool.TimedOut(timeout);
        }

        if (failure is IOException)
            failure = new HttpRequestException(HttpRequestError.Unknown, "An error occurred while sending the request.", failure);
        return Task.FromException<HttpResponseMessage>(failure!);
    }

    private static async Task<HttpResponseMessage> ExchangeAsync(
        Connection connection,
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        var (process, server) = connection.Route.Listener;
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        var received = new ServerRequest(request, body, connection.Caller);
        var isWrite = request.Method != HttpMethod.Get;
        var abandoned = CancellationTokenSource.CreateLinkedTokenSource(process.Gone);
        var token = isWrite ? process.Gone : abandoned.Token;
        var isStream = false;
        try
        {
            var response = await connection.ExchangeAsync(isWrite, () => server.HandleAsync(received, token), cancellationToken);
            response.RequestMessage = request;
            response.Headers.Date ??= process.Machine.Now;
            if (response.Content is StreamContent content)
            {
                var stream = await content.ReadAsStreamAsync(cancellationToken);
                response.Content = new StreamContent(new AnswerStream(stream, connection, abandoned));
                foreach (var header in content.Headers)
                    response.Content.Headers.TryAddWithoutValidation(header.Key, header.Value);
                isStream = true;
            }

            return response;
        }
        finally
        {
            if (!isStream)
                End(abandoned);
        }
    }

    private static void End(CancellationTokenSource request)
    {
        if (!request.IsCancellationRequested)
            request.Cancel();
        request.Dispose();
    }

    /// <summary>The body of an answer that is read as it grows, such as a watch. The empty base class refuses writes.</summary>
    private sealed class AnswerStream(Stream source, Connection connection, CancellationTokenSource abandoned)
        : MemoryStream([], writable: false)
    {
        private readonly CancellationToken _abandoned = abandoned.Token;

        public override bool CanSeek => false;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                // Data that is already there has travelled with the data before it.
                var read = source.ReadAsync(buffer, _abandoned).AsTask();
                var isHere = read.IsCompletedSuccessfully && connection.Passes();
                return await (isHere ? read : connection.ReceiveAsync(read, cancellationToken));
            }
            catch
            {
                End(abandoned);
                throw;
            }
        }

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override int Read(byte[] buffer, int offset, int count) => source.Read(buffer, offset, count);

        protected override void Dispose(bool disposing)
        {
            End(abandoned);
            source.Dispose();
            base.Dispose(disposing);
        }
    }
}
