using System.Net.Sockets;
using System.Text;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Platform;
using Cpctl.Agent.Scraping;
using Cpctl.TestSupport;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.Scraping;

[Trait("Category", "Unit")]
public sealed class ComponentMetricsProxyTests : IDisposable
{
    private const string Request = "GET /metrics/etcd HTTP/1.1\r\nHost: a\r\nAccept-Encoding: gzip\r\nConnection: close\r\n\r\n";

    private readonly CertifiedNode _node = new();
    private readonly Socket _listener = LoopbackSockets.Listen();
    private readonly ComponentMetricsProxy _sut;
    private Uri _source;

    public ComponentMetricsProxyTests()
    {
        _sut = new ComponentMetricsProxy(new MetricsPortTls(_node.Paths));
        _source = new Uri($"http://{_listener.LocalEndPoint}/metrics");
    }

    private string Received { get; set; } = "";

    public void Dispose()
    {
        _sut.Dispose();
        _listener.Dispose();
        _node.Dispose();
    }

    [Fact]
    public async Task Copy_ComponentAnswers_PassesOnTypeAndText()
    {
        Serve(new HttpReply(200, "text/plain; version=0.0.4", "etcd_server_has_leader 1\n"u8.ToArray()));

        Assert.Null(await CopyAsync());

        Assert.StartsWith("HTTP/1.1 200 OK\r\n", Received, StringComparison.Ordinal);
        Assert.DoesNotContain("Content-Encoding", Received, StringComparison.Ordinal);
        Assert.Contains("\r\nContent-Type: text/plain; version=0.0.4\r\n", Received, StringComparison.Ordinal);
        Assert.EndsWith("\r\n\r\n19\r\netcd_server_has_leader 1\n\r\n0\r\n\r\n", Received, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Copy_ClientTakesGzip_NegotiatesItWithTheComponent()
    {
        await using var component = new ServedPort(_node, context =>
        {
            var accepted = context.GetRequiredFeature<IHttpRequestFeature>().Headers.AcceptEncoding;
            context.GetRequiredFeature<IHttpResponseFeature>().Headers.ContentEncoding = accepted;
            return Task.CompletedTask;
        });
        _source = new Uri($"https://{await component.StartAsync(new MetricsPortTls(_node.Paths))}/metrics");

        Assert.Null(await CopyAsync());

        Assert.Contains("\r\nContent-Encoding: gzip\r\n", Received, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Copy_MoreThanTheLimit_BreaksOffWithoutAnEnd()
    {
        using var sut = new ComponentMetricsProxy(new MetricsPortTls(_node.Paths)) { MaxBytes = 3 };
        Serve(new HttpReply(200, "text/plain", new byte[4]));

        await Assert.ThrowsAsync<IOException>(() => CopyAsync(sut));

        Assert.DoesNotContain("\r\n0\r\n\r\n", Received, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Copy_ComponentRefusesOrIsDown_SaysSo()
    {
        Serve(HttpReply.Text(403, "no"));
        var refused = await CopyAsync();
        _listener.Dispose();
        var down = await CopyAsync();

        Assert.Equal([502, 502], [refused!.Status, down!.Status]);
        Assert.Contains("answers 403", Encoding.UTF8.GetString(refused.Body), StringComparison.Ordinal);
        Assert.Contains("\r\nContent-Length: 0\r\n", Received, StringComparison.Ordinal);
    }

    private void Serve(HttpReply reply)
    {
        var server = new MinimalHttpServer((_, _, _) => Task.FromResult(reply), TimeProvider.System, NullLogger.Instance);
        var cancellation = Cancellation;
        _ = AgentHost.AcceptAsync(_listener, connection => server.ServeAsync(connection, cancellation), cancellation);
    }

    private async Task<HttpReply?> CopyAsync(ComponentMetricsProxy? sut = null)
    {
        var cancellation = Cancellation;
        Task<HttpReply?>? copying = null;
        await using var port = new ServedPort(_node, context => copying = (sut ?? _sut).CopyAsync(_source, context, cancellation));
        using var answer = await port.SendAsync(Request);
        Received = await answer.ReadToEndAsync(cancellation);
        return await copying!;
    }
}
