using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Tests.Testing;

namespace Cpctl.KubeClient.Tests.Testing;

/// <summary>A small HTTP/1.1 server whose answers a test decides: real servers do not fail on demand.</summary>
internal sealed class FakeHttpServer : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<TcpClient, byte> _connections = new();
    private readonly Func<FakeExchange, Task> _handler;
    private readonly X509Certificate2? _certificate;
    private readonly Task _accepting;

    public FakeHttpServer(Func<FakeExchange, Task> handler, X509Certificate2? certificate = null)
    {
        _handler = handler;
        _certificate = certificate;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    /// <summary>Creates a server with an untrusted certificate, because a kubeconfig's credentials are sent only over TLS.</summary>
    public static FakeHttpServer WithTls(Func<FakeExchange, Task> handler) =>
        new(handler, new TestCertificates().Server(null, IPAddress.Loopback));

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public Uri Address => new($"{(_certificate is null ? "http" : "https")}://127.0.0.1:{Port}");

    /// <summary>Every request in order, recorded before it is answered.</summary>
    public ConcurrentQueue<FakeExchange> Requests { get; } = new();

    /// <summary>Subjects of the client certificates that connections came with, in order.</summary>
    public ConcurrentQueue<string> ClientSubjects { get; } = new();

    /// <summary>Cuts every connection, as a crashing server does.</summary>
    public void CutConnections()
    {
        foreach (var connection in _connections.Keys)
            connection.Close();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        _listener.Stop();
        CutConnections();
        await _accepting;
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptTcpClientAsync(_stopping.Token);
                _connections[client] = 0;
                _ = ServeAsync(client);
            }
        }
        catch (Exception ex) when (ex is OperationCanceledException or SocketException or InvalidOperationException)
        {
            // Stopped.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        try
        {
            await using var stream = await SecureAsync(client);
            while (await FakeExchange.ReadAsync(stream, client, _stopping.Token) is { } exchange)
            {
                Requests.Enqueue(exchange);
                await _handler(exchange);
                if (!await exchange.FinishAsync())
                    break;
            }
        }
        catch (Exception ex)
            when (ex
                    is IOException
                        or OperationCanceledException
                        or AuthenticationException
                        or ObjectDisposedException
                        or InvalidOperationException
            )
        {
            // The peer or the test ended the connection.
        }
        finally
        {
            _connections.TryRemove(client, out _);
            client.Dispose();
        }
    }

    private async Task<Stream> SecureAsync(TcpClient client)
    {
        if (_certificate is null)
            return client.GetStream();

        var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions
            {
                ServerCertificate = _certificate,
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = (_, _, _, _) => true,
            },
            _stopping.Token
        );
        ClientSubjects.Enqueue(tls.RemoteCertificate?.Subject ?? "");
        return tls;
    }
}
