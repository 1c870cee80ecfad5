using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Cpctl.KubeClient;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Networking;

/// <summary>Keeps one connection for each endpoint, with the settings and the errors of a <see cref="SocketsHttpHandler"/>.</summary>
/// <param name="keepAlive">How long a connection survives silence if the handler sends no pings.</param>
internal sealed class ConnectionPool(SimulatedProcess client, SocketsHttpHandler settings, TimeSpan keepAlive)
{
    private readonly Dictionary<(string Host, int Port), Connection> _open = [];

    public TimeSpan ConnectTimeout { get; set; } = settings.ConnectTimeout;

    /// <summary>What .NET throws when one of its own limits has passed.</summary>
    public static TaskCanceledException TimedOut(TimeSpan limit) =>
        new("The operation was canceled.", new TimeoutException($"No answer within {limit.TotalSeconds} seconds."));

    /// <param name="name">The name that the server's certificate must have; null without TLS.</param>
    /// <returns>The connection, or the failure. Most attempts under a fault fail, and throwing through each await is slow.</returns>
    public async Task<(Connection? Connection, Exception? Failure)> GetAsync(
        string host,
        int port,
        string? name,
        CancellationToken cancellationToken
    )
    {
        if (_open.TryGetValue((host, port), out var kept) && kept.IsReusable(settings))
            return (kept, null);

        using var limit = new TimeoutToken(ConnectTimeout, client.Time, cancellationToken);
        var (route, error) = await Route.OpenAsync(client, host, port, limit.Token);
        if (cancellationToken.IsCancellationRequested)
            return (null, new OperationCanceledException(cancellationToken));
        if (error == SocketError.OperationAborted)
            return (null, TimedOut(ConnectTimeout));
        if (route is null)
        {
            var cause = new SocketException((int)error);
            var kind = error == SocketError.HostNotFound ? HttpRequestError.NameResolutionError : HttpRequestError.ConnectionError;
            return (null, new HttpRequestException(kind, $"{cause.Message} ({host}:{port})", cause));
        }

        try
        {
            var caller = name is null ? new Caller(client, []) : Handshake(route.Listener.Server, name);
            var pings = settings.KeepAlivePingDelay != Timeout.InfiniteTimeSpan;
            var silence = pings ? settings.KeepAlivePingDelay + settings.KeepAlivePingTimeout : keepAlive;
            return (_open[(host, port)] = new Connection(route, caller, silence), null);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return (
                null,
                new HttpRequestException(HttpRequestError.SecureConnectionError, "The SSL connection could not be established.", e)
            );
        }
    }

    public void Forget(string host, int port) => _open.Remove((host, port));

    private Caller Handshake(Server server, string name)
    {
        var tls = settings.SslOptions;
        Trust.Check(server.Certificates, tls, name, client.Machine.Now);
        var caller = new Caller(client, []);
        if (tls.ClientCertificateContext is { } own)
            caller.Certificates.AddRange(own.IntermediateCertificates.Prepend(own.TargetCertificate).ToArray());
        else if (tls.LocalCertificateSelectionCallback?.Invoke(tls, name, new(), null, []) is X509Certificate2 one)
            caller.Certificates.Add(one);
        return server.Admits(caller) ? caller : throw new AuthenticationException("The server sent the TLS alert 'BadCertificate'.");
    }
}
