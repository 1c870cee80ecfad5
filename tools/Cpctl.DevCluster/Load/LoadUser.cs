using System.Net;

namespace Cpctl.DevCluster.Load;

/// <summary>
/// The load's identity: a service account with a minimal role, so that an API server that has not loaded RBAC yet is detected.
/// </summary>
/// <param name="Token">The service account's token.</param>
/// <param name="Trust">The cluster's CAs.</param>
public sealed record LoadUser(LoadToken Token, LoadTrust Trust)
{
    /// <summary>
    /// Creates a client for one route. It retries only what HTTP itself allows: a request that a closing connection never accepted.
    /// </summary>
    public HttpClient Connect(bool keepsConnection, TimeSpan timeout)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,

            // Otherwise later requests would wait five more seconds for a connection attempt that an earlier request abandoned.
            ConnectTimeout = timeout,
            AutomaticDecompression = DecompressionMethods.None,
            PooledConnectionLifetime = keepsConnection ? Timeout.InfiniteTimeSpan : TimeSpan.Zero,
            KeepAlivePingDelay = TimeSpan.FromSeconds(10),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
            SslOptions = Trust.ClientOptions(),
        };
        return new HttpClient(new LoadTokenHandler(Token, handler))
        {
            Timeout = timeout,
            DefaultRequestVersion = keepsConnection ? HttpVersion.Version20 : HttpVersion.Version11,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
    }
}
