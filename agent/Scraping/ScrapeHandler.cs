using System.Text;
using Cpctl.Agent.LocalApi;
using Cpctl.KubeClient.Metrics;
using Cpctl.NodeLocal;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace Cpctl.Agent.Scraping;

/// <summary>Authorizes and answers the requests that Kestrel reads on the metrics port, one for each connection.</summary>
internal sealed class ScrapeHandler : IHttpApplication<IFeatureCollection>, IDisposable
{
    private const string Scheme = "Bearer ";

    private readonly MetricsRequestAuthorizer _access;
    private readonly ComponentMetricsProxy _components;
    private readonly Func<string> _own;

    /// <param name="paths">Where the certificates are.</param>
    /// <param name="reviews">Authenticates and authorizes clients.</param>
    /// <param name="own">Renders the agent's own metrics.</param>
    public ScrapeHandler(NodePaths paths, IAccessReviewClient reviews, Func<string> own, TimeProvider time)
    {
        _own = own;
        Tls = new MetricsPortTls(paths);
        _access = new MetricsRequestAuthorizer(reviews, time);
        _components = new ComponentMetricsProxy(Tls);
    }

    public MetricsPortTls Tls { get; }

    /// <summary>Answers requests for backups; null to serve metrics alone.</summary>
    public BackupFileServer? Bundles { get; init; }

    public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

    public async Task ProcessRequestAsync(IFeatureCollection context)
    {
        var connection = context.GetRequiredFeature<ScrapeConnection>();
        var request = context.GetRequiredFeature<IHttpRequestFeature>();
        var response = context.GetRequiredFeature<IHttpResponseFeature>();
        connection.BeginAnswer();
        response.Headers.Connection = "close";
        var reply =
            Bundles is not null && request.Path.StartsWith(BackupFileServer.Prefix, StringComparison.Ordinal)
                ? await Bundles.AnswerAsync(request, connection, context)
                : await _access.RefusalAsync(connection.Holder, TokenOf(request), connection.ConnectionClosed)
                    ?? await AnswerAsync(request, connection, context);
        if (reply is null)
            return;

        response.StatusCode = reply.Status;
        response.Headers.ContentType = reply.ContentType;
        response.Headers.ContentLength = reply.Body.Length;
        await context.GetRequiredFeature<IHttpResponseBodyFeature>().Stream.WriteAsync(reply.Body, connection.ConnectionClosed);
    }

    public void DisposeContext(IFeatureCollection context, Exception? exception)
    {
        if (exception is not null)
            context.GetRequiredFeature<ScrapeConnection>().Fail(exception);
    }

    public void Dispose() => _components.Dispose();

    /// <summary>Answers one request. Returns the reply to send; null when the response has already been streamed.</summary>
    private async Task<HttpReply?> AnswerAsync(IHttpRequestFeature request, ScrapeConnection connection, IFeatureCollection context)
    {
        connection.Place.IsAuthorized = true;
        return request is not { Method: "GET" } ? HttpReply.NotFound
            : request.Path == "/metrics" ? new HttpReply(200, MetricExporter.ContentType, Encoding.UTF8.GetBytes(_own()))
            : ComponentMetricsProxy.Sources.TryGetValue(request.Path, out var source)
                ? await _components.CopyAsync(source, context, connection.ConnectionClosed)
            : HttpReply.NotFound;
    }

    private static string? TokenOf(IHttpRequestFeature request) =>
        request.Headers.Authorization is [{ } value, ..] && value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? value[Scheme.Length..].Trim()
            : null;
}
