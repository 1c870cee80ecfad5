using System.Security.Cryptography.X509Certificates;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;

namespace Cpctl.Bootstrap.Join;

/// <summary>Reads an API server's time from the Date header of an HTTP response. An error response has that header too.</summary>
internal static class ApiServerTimeReader
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(4);

    /// <summary>
    /// Fetches the API server's current time; null when it does not answer or sends no date, which skips the clock check.
    /// </summary>
    public static async Task<DateTimeOffset?> ReadAsync(Uri server, X509Certificate2 authority, CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = new TrustAnchors([authority]).ClientOptions() };
        using var http = Network.Current.Client(handler, Limit);
        try
        {
            using var answer = await http.GetAsync(
                new Uri(server, "/healthz"),
                HttpCompletionOption.ResponseHeadersRead,
                cancellationToken
            );
            return answer.Headers.Date;
        }
        catch (Exception e) when (e is HttpRequestException || (e is TaskCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }
}
