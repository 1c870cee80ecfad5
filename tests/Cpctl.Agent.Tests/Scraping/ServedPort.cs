using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Cpctl.Agent.Scraping;
using Cpctl.KubeClient.Access;
using Cpctl.TestSupport;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Scraping;

/// <summary>The metrics port's listener and Kestrel on a free loopback port, with the test's own answer to requests.</summary>
internal sealed class ServedPort(CertifiedNode node, Func<IFeatureCollection, Task> answer)
    : IHttpApplication<IFeatureCollection>,
        IAsyncDisposable
{
    private KestrelServer? _server;

    public FakeTimeProvider Time { get; } = new();

    public async Task<EndPoint> StartAsync(MetricsPortTls tls)
    {
        var listener = new MetricsPortListener(new IPEndPoint(IPAddress.Loopback, 0), tls, Time, NullLogger.Instance);
        _server = await listener.StartAsync(this);
        return listener.EndPoint;
    }

    /// <summary>Starts the server and sends it a text over TLS.</summary>
    public async Task<StreamReader> SendAsync(string request)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(await StartAsync(new MetricsPortTls(node.Paths)), Cancellation);
        var client = new SslStream(new NetworkStream(socket, ownsSocket: true));
        var options = TrustAnchors.FromPem(node.Signers.Cluster.Bundle).ClientOptions();
        options.TargetHost = TestSpecs.Node.Name;
        await client.AuthenticateAsClientAsync(options, Cancellation);
        await client.WriteAsync(Encoding.ASCII.GetBytes(request), Cancellation);
        return new StreamReader(client);
    }

    public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

    public Task ProcessRequestAsync(IFeatureCollection context) => answer(context);

    public void DisposeContext(IFeatureCollection context, Exception? exception) { }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.StopAsync(Cancellation);
    }
}
