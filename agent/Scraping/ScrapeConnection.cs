using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Metrics;
using Cpctl.Api.Node;

namespace Cpctl.Agent.Scraping;

/// <summary>Serves one connection: TLS handshake, one request, authorization and the response.</summary>
internal sealed class ScrapeConnection : IDisposable
{
    private const string Scheme = "Bearer ";

    /// <summary>The time limit for the TLS handshake and the request. Prometheus sends both at once.</summary>
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(3);

    /// <summary>The time limit for the response. Prometheus's default scrape timeout is ten seconds.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(30);

    private readonly ScrapeTls _tls;
    private readonly ScrapeAccess _access;
    private readonly ComponentMetrics _components;
    private readonly Func<string> _own;
    private readonly TimeProvider _time;

    /// <param name="paths">Where the certificates are.</param>
    /// <param name="reviews">Authenticates and authorizes clients.</param>
    /// <param name="own">Renders the agent's own metrics.</param>
    /// <param name="time">Limits slow clients.</param>
    public ScrapeConnection(NodePaths paths, IAccessReviews reviews, Func<string> own, TimeProvider time)
    {
        (_own, _time) = (own, time);
        _tls = new ScrapeTls(paths);
        _access = new ScrapeAccess(reviews, time);
        _components = new ComponentMetrics(_tls);
    }

    /// <param name="letIn">Called once the client is authorized, before the metrics are sent.</param>
    public async Task ServeAsync(Socket socket, Action letIn, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(RequestLimit, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        await using var client = new SslStream(new NetworkStream(socket));
        UserInfo? holder = null;
        await client.AuthenticateAsServerAsync(_tls.ServerOptions(user => holder = user), either.Token);
        if (await HttpRequest.ReadAsync(client, either.Token) is not { } request)
            return;

        limit.CancelAfter(AnswerLimit);
        var reply = await _access.RefusalAsync(holder, TokenOf(request), either.Token);
        if (reply is null)
        {
            letIn();
            reply = await AnswerAsync(request, client, either.Token);
        }

        if (reply is not null)
            await reply.WriteAsync(client, either.Token);

        await client.ShutdownAsync().WaitAsync(either.Token);
    }

    public void Dispose() => _components.Dispose();

    /// <returns>Null when the response has already been streamed.</returns>
    private async Task<HttpReply?> AnswerAsync(HttpRequest request, Stream client, CancellationToken cancellationToken) =>
        request is not { Method: "GET" } ? HttpReply.NotFound
        : request.Path == "/metrics" ? new HttpReply(200, MetricExporter.ContentType, Encoding.UTF8.GetBytes(_own()))
        : ComponentMetrics.Sources.TryGetValue(request.Path, out var source)
            ? await _components.CopyAsync(source, request, client, cancellationToken)
        : HttpReply.NotFound;

    private static string? TokenOf(HttpRequest request) =>
        request.Headers.GetValueOrDefault("Authorization") is { } value && value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? value[Scheme.Length..].Trim()
            : null;
}
