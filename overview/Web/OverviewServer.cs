using System.Net;
using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Cluster.Redacting;
using Cpctl.Overview.Views;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Cpctl.Overview.Web;

/// <summary>
/// Serves the page and its event stream on loopback. A token in the URL keeps other local users out, and checks of the Host and Origin
/// headers keep other sites out, even with DNS rebinding.
/// </summary>
public sealed class OverviewServer(LiveClusterOverview cluster) : IHttpApplication<IFeatureCollection>, IAsyncDisposable
{
    private readonly string _root = $"/{RandomNumberGenerator.GetHexString(32, lowercase: true)}/";
    private readonly TextRedactor _redaction = new([]);
    private readonly Lock _gate = new();
    private (OverviewSnapshot OverviewSnapshot, byte[] Event)? _encoded;
    private KestrelServer? _server;
    private int _port;

    /// <param name="port">The port to listen on; 0 picks a free port.</param>
    /// <returns>The page's address.</returns>
    /// <exception cref="CpctlException">Exit code 3: the port can't be opened.</exception>
    public async Task<Uri> StartAsync(int port, CancellationToken cancellationToken)
    {
        var options = new KestrelServerOptions { AddServerHeader = false, Limits = { MaxRequestBodySize = 0 } };
        ListenOptions? listening = null;
        options.Listen(IPAddress.Loopback, port, one => (listening = one).Protocols = HttpProtocols.Http1);
        var sockets = new SocketTransportFactory(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance);
        _server = new KestrelServer(Options.Create(options), sockets, NullLoggerFactory.Instance);
        try
        {
            await _server.StartAsync(this, cancellationToken);
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
        {
            throw new CpctlException(
                ExitCode.Refused,
                $"port {port} can't be opened",
                e.Message,
                "Choose another with --port, or none.",
                e
            );
        }

        _port = listening!.IPEndPoint!.Port;
        return new Uri($"http://127.0.0.1:{_port}{_root}");
    }

    public async ValueTask DisposeAsync()
    {
        // A cancelled token tells Kestrel to abort the event streams instead of waiting for them.
        await (_server?.StopAsync(new CancellationToken(canceled: true)) ?? Task.CompletedTask);
        _server?.Dispose();
    }

    IFeatureCollection IHttpApplication<IFeatureCollection>.CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

    void IHttpApplication<IFeatureCollection>.DisposeContext(IFeatureCollection context, Exception? exception) { }

    async Task IHttpApplication<IFeatureCollection>.ProcessRequestAsync(IFeatureCollection context)
    {
        var (request, response) = (context.GetRequiredFeature<IHttpRequestFeature>(), context.GetRequiredFeature<IHttpResponseFeature>());
        var (body, aborted) = (
            context.GetRequiredFeature<IHttpResponseBodyFeature>().Stream,
            context.GetRequiredFeature<IHttpRequestLifetimeFeature>().RequestAborted
        );
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers["Referrer-Policy"] = "no-referrer";
        response.Headers.ContentSecurityPolicy = $"{OverviewPage.Policy}; frame-ancestors 'none'";
        (response.StatusCode, response.Headers.ContentType, var text) = Answer(request);
        if (text is not null)
        {
            await body.WriteAsync(Encoding.UTF8.GetBytes(text), aborted);
            return;
        }

        for (OverviewSnapshot? sent = null; !aborted.IsCancellationRequested; await body.FlushAsync(aborted))
            await body.WriteAsync(EventOf(sent = await cluster.NextAsync(sent, aborted)), aborted);
    }

    /// <returns>The HTTP status, content type and body. The body is null for the event stream.</returns>
    private (int Status, string Type, string? Text) Answer(IHttpRequestFeature request)
    {
        const string plain = "text/plain; charset=utf-8";
        var (host, origin) = ($"{request.Headers.Host}", $"{request.Headers.Origin}");
        var (root, page) = request.Path.Length < _root.Length ? ("", "") : (request.Path[.._root.Length], request.Path[_root.Length..]);
        return (host != $"127.0.0.1:{_port}" && host != $"localhost:{_port}") || (origin.Length > 0 && origin != $"http://{host}")
                ? (StatusCodes.Status403Forbidden, plain, "Only requests for 127.0.0.1 or localhost, and from this page, are answered.\n")
            : !CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(root), Encoding.UTF8.GetBytes(_root))
                ? (StatusCodes.Status403Forbidden, plain, "Open the address that `cpctl ui` has printed. It changes with each start.\n")
            : (request.Method, page) switch
            {
                ("GET", "") => (StatusCodes.Status200OK, "text/html; charset=utf-8", OverviewPage.Live),
                ("GET", "events") => (StatusCodes.Status200OK, "text/event-stream", null),
                _ => (StatusCodes.Status404NotFound, plain, "There is only the page, and it changes nothing.\n"),
            };
    }

    /// <summary>Serializes each snapshot once for all clients.</summary>
    private byte[] EventOf(OverviewSnapshot snapshot)
    {
        lock (_gate)
        {
            if (!ReferenceEquals(_encoded?.OverviewSnapshot, snapshot))
                _encoded = (snapshot, Encoding.UTF8.GetBytes($"retry: 1000\ndata: {OverviewPage.Json(snapshot, _redaction.Apply)}\n\n"));
            return _encoded!.Value.Event;
        }
    }
}
