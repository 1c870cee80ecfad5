using System.Net;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;

namespace Cpctl.Simulation.Kernel;

/// <summary>What listens on a port. The network calls it after connecting, checking its certificate and waiting for the latency.</summary>
internal abstract class Server
{
    /// <summary>The chain that new connections are shown, leaf first; null without TLS.</summary>
    public virtual X509Certificate2Collection? Certificates => null;

    /// <summary>Whether the TLS handshake succeeds with this client.</summary>
    public virtual bool Admits(Caller caller) => true;

    /// <summary>Answers HTTP. A watch answers with a <see cref="StreamContent"/> that is read as it grows.</summary>
    public virtual Task<HttpResponseMessage> HandleAsync(ServerRequest request, CancellationToken cancellationToken) =>
        Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound));

    /// <summary>Answers a unary gRPC call. The request's type tells the method.</summary>
    /// <exception cref="RpcException">The server's refusal.</exception>
    public virtual Task<IMessage> CallAsync(IMessage request, CancellationToken cancellationToken) =>
        throw new RpcException(new Status(StatusCode.Unimplemented, request.Descriptor.Name));

    /// <summary>Answers a gRPC call with a stream of responses, and one or many requests.</summary>
    /// <param name="method">Such as "/etcdserverpb.Watch/Watch".</param>
    public virtual IAsyncEnumerable<IMessage> StreamAsync(
        string method,
        IAsyncEnumerable<IMessage> requests,
        CancellationToken cancellationToken
    ) => throw new RpcException(new Status(StatusCode.Unimplemented, method));

    protected static HttpResponseMessage Text(HttpStatusCode code, string text) => new(code) { Content = new StringContent(text) };
}

/// <param name="Body">The message's content, already read.</param>
internal sealed record ServerRequest(HttpRequestMessage Message, byte[] Body, Caller Caller)
{
    public Uri Url => Message.RequestUri!;
}

/// <summary>One connection's client. The instance lives as long as the connection, so servers may cache by it.</summary>
/// <param name="Certificates">The client's chain, leaf first; empty without one.</param>
internal sealed record Caller(SimulatedProcess Process, X509Certificate2Collection Certificates);
