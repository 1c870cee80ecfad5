using System.Net;
using System.Net.Http;
using Grpc.Net.Client;

namespace Cpctl.Etcd.Client;

/// <summary>Makes the channel that <see cref="EtcdMember"/> speaks over.</summary>
internal static class EtcdChannel
{
    /// <summary>
    /// dotnet-etcd's own client is not used because it retries every call, MemberAdd and Txn too, spreads calls over all endpoints and
    /// stops at 4 MB: a decision about one member needs an answer from that member, and a change must be sent once.
    /// </summary>
    /// <param name="forLongCall">
    /// It pings the member, and so notices a frozen one, whose machine still answers. That takes a timer which wakes the process about once
    /// a second as long as the channel lasts, so only a channel that ends with its call does.
    /// </param>
    internal static GrpcChannel Create(Uri endpoint, EtcdCredentials credentials, EtcdTimeouts timeouts, bool forLongCall)
    {
        if (!string.Equals(endpoint.Scheme, Uri.UriSchemeHttps, StringComparison.Ordinal))
            throw new ArgumentException($"etcd is spoken to by https only, not {endpoint}", nameof(endpoint));

        // A long call is not to fail for a handshake on a busy machine.
        var connect = forLongCall ? timeouts.Lost : timeouts.Connect;

        // The rest of the time is for TLS.
        var connector = new MemberConnector(connect * 0.75, timeouts.Lost);
        var handler = new SocketsHttpHandler
        {
            SslOptions = credentials.ToClientOptions(),
            ConnectCallback = (context, cancellationToken) => connector.ConnectAsync(context.DnsEndPoint, cancellationToken),
            ConnectTimeout = connect,
            UseProxy = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            EnableMultipleHttp2Connections = false,
            KeepAlivePingDelay = forLongCall ? timeouts.Lost * 2 / 3 : Timeout.InfiniteTimeSpan,
            KeepAlivePingTimeout = timeouts.Lost / 3,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            PooledConnectionIdleTimeout = TimeSpan.FromMinutes(2),
        };
        return GrpcChannel.ForAddress(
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
