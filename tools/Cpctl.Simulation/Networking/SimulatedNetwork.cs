using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Networking;

/// <summary>The network as one simulated process sees it. It has no DNS and no HTTP proxies, and drops UDP.</summary>
internal sealed class SimulatedNetwork(SimulatedProcess process) : Network
{
    /// <summary>The port that stands for the container runtime's Unix socket.</summary>
    public const int RuntimePort = 1;

    /// <summary>The port that stands for the agent's Unix socket.</summary>
    public const int AgentSocketPort = 2;

    public override TimeProvider Time => process.Time;

    /// <summary>Gives the calling async flow the seams of a process. The process's servers then answer with those seams too.</summary>
    public static void Enter(SimulatedProcess process)
    {
        Current = new SimulatedNetwork(process);
        HostPlatform.Current = new SimulatedPlatform(process);
        process.Seams = ExecutionContext.Capture();
    }

    /// <summary>Returns who would answer a new connection now.</summary>
    public static Listener? Find(Machine from, string host, int port) => Route.Find(from, host, port, out _)?.Listener;

    public override string CredentialFile(string path) =>
        path.StartsWith(process.World.Root, StringComparison.Ordinal) ? path : process.Paths.At(path.TrimStart('/'));

    public override bool Verify(X509Certificate2Collection chain, X509Certificate2Collection authorities, Func<bool> verify) =>
        Trust.Cached("cpctl", chain, authorities, process.Machine.Now, verify);

    public override HttpMessageHandler Handler(HttpMessageHandler handler) => Replace(handler, Timeout.InfiniteTimeSpan);

    public override HttpClient Client(HttpMessageHandler handler, TimeSpan? timeout = null) =>
        new(Replace(handler, timeout ?? TimeSpan.FromSeconds(100))) { Timeout = Timeout.InfiniteTimeSpan };

    /// <remarks>In TLS 1.3 the client's handshake ends before the server judges the client, so the server is not asked.</remarks>
    public override async Task<IPAddress> ProbeAsync(
        string host,
        int port,
        SslClientAuthenticationOptions? tls,
        CancellationToken cancellationToken
    )
    {
        var (route, error) = await Route.OpenAsync(process, host, port, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (route is null)
            throw new SocketException((int)error);
        if (tls is not null)
            Trust.Check(route.Listener.Server.Certificates, tls, tls.TargetHost ?? host, process.Machine.Now);
        return route.Address is null || route.Proxy?.Machine == process.Machine ? IPAddress.Loopback : process.Machine.Address;
    }

    public override Task ProbeSocketAsync(string path, CancellationToken cancellationToken) =>
        ProbeAsync("localhost", AgentSocketPort, tls: null, cancellationToken);

    public override Task AnnounceAsync(IPEndPoint target, CancellationToken cancellationToken) => Task.CompletedTask;

    private SimulatedHandler Replace(HttpMessageHandler handler, TimeSpan timeout) =>
        handler is DelegatingHandler proxy ? Replace(proxy.InnerHandler!, timeout) : new(process, (SocketsHttpHandler)handler, timeout);
}
