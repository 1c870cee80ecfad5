using System.Net;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Grpc.Core;
using Grpc.Net.Client;

namespace Cpctl.Etcd.Client;

/// <summary>Creates the gRPC channel that <see cref="EtcdMemberClient"/> uses.</summary>
internal static class EtcdGrpcChannelFactory
{
    /// <summary>Creates a client for a member's plain HTTP endpoints. The caller sets a deadline for each request.</summary>
    internal static HttpClient CreateHttp(EtcdCredentials credentials) =>
        Network.Current.Client(
            new SocketsHttpHandler
            {
                SslOptions = credentials.ToClientOptions(),
                UseProxy = false,
                AllowAutoRedirect = false,
            }
        );

    /// <summary>
    /// Creates a gRPC channel to one etcd member. The client of the dotnet-etcd library is not used: it retries every call, although
    /// changes such as MemberAdd and Txn must be sent once; it spreads calls over all endpoints, although a decision about a member needs
    /// that member's answer; and it limits messages to 4 MB.
    /// </summary>
    /// <param name="forLongCall">
    /// Enables keep-alive pings, which detect a frozen member whose machine still responds. Their timer wakes the process about once a
    /// second for the life of the channel, so only a channel that is disposed after its call enables them.
    /// </param>
    internal static ChannelBase Create(Uri endpoint, EtcdCredentials credentials, EtcdTimeouts timeouts, bool forLongCall)
    {
        if (!string.Equals(endpoint.Scheme, Uri.UriSchemeHttps, StringComparison.Ordinal))
            throw new ArgumentException($"etcd is spoken to by https only, not {endpoint}", nameof(endpoint));

        // Give long calls a longer connect timeout, so that a slow TLS handshake on a busy machine does not fail them.
        var connect = forLongCall ? timeouts.Lost : timeouts.Connect;

        // The TCP connection gets only part of the connect timeout; the TLS handshake needs the remainder.
        var connector = new EtcdOnDemandConnector(connect * 0.75, timeouts.Lost);
        var handler = new SocketsHttpHandler
        {
            SslOptions = credentials.ToClientOptions(),
            ConnectCallback = (context, cancellationToken) => connector.ConnectAsync(context.DnsEndPoint, cancellationToken),
            ConnectTimeout = connect,
            UseProxy = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            EnableMultipleHttp2Connections = false,
            InitialHttp2StreamWindowSize = Http2FlowControlWindow.Bytes,
            KeepAlivePingDelay = forLongCall ? timeouts.Lost * 2 / 3 : Timeout.InfiniteTimeSpan,
            KeepAlivePingTimeout = timeouts.Lost / 3,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            PooledConnectionIdleTimeout = TimeSpan.FromMinutes(2),
        };
        return HostPlatform.Current.Channel(
            endpoint,
            new GrpcChannelOptions
            {
                HttpHandler = handler,
                DisposeHttpClient = true,
                MaxReceiveMessageSize = null,
                MaxSendMessageSize = null,
                MaxRetryAttempts = null,
                ServiceConfig = null,
            }
        );
    }
}
