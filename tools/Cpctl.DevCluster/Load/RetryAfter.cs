using System.Net;

namespace Cpctl.DevCluster.Load;

/// <summary>Sends one request again, as Kubernetes clients do, while a busy or terminating server answers with Retry-After.</summary>
internal sealed class RetryAfter(HttpClient http, TimeProvider time)
{
    /// <summary>The maximum number of retries, the same as in client-go.</summary>
    private const int Limit = 10;

    /// <summary>The number of retries so far.</summary>
    public int Repeats { get; private set; }

    /// <param name="create">Makes the request for each attempt.</param>
    /// <returns>The first answer that asks for no retry, or the last one.</returns>
    public async Task<HttpResponseMessage> SendAsync(
        Func<HttpRequestMessage> create,
        HttpCompletionOption completion,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            using var request = create();
            (request.Version, request.VersionPolicy) = (http.DefaultRequestVersion, http.DefaultVersionPolicy);
            var answer = await http.SendAsync(request, completion, cancellationToken);
            var isBusy = answer.StatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
            if (!isBusy || answer.Headers.RetryAfter?.Delta is not { } pause || Repeats == Limit)
                return answer;

            answer.Dispose();
            Repeats++;
            await Task.Delay(pause, time, cancellationToken);
        }
    }
}
