using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Agent.Scraping;

/// <summary>
/// Delegates authorization for metrics to the API server. While that does not answer, only cached decisions allow access.
/// </summary>
internal sealed class MetricsRequestAuthorizer(IAccessReviewClient reviews, TimeProvider time)
{
    /// <summary>How long a successful access review is cached. Denials are not, so a newly granted role takes effect at once.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ReviewLimit = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _allowed = new(StringComparer.Ordinal);

    /// <param name="holder">The user named by the client's certificate; null without one.</param>
    /// <param name="token">The client's bearer token; null without one.</param>
    /// <returns>The reply that rejects the client; null if it is authorized.</returns>
    public async Task<HttpReply?> RefusalAsync(UserInfo? holder, string? token, CancellationToken cancellationToken)
    {
        if (holder is null && token is null)
            return HttpReply.Text(401, "send the token of a ServiceAccount (Authorization: Bearer), or show a client certificate");

        var now = time.GetUtcNow();
        var key = KeyOf(holder, token);
        if (_allowed.TryGetValue(key, out var until) && now < until)
            return null;

        using var limit = new TimeoutToken(ReviewLimit, time, cancellationToken);
        try
        {
            if ((holder ?? await reviews.IdentifyAsync(token!, limit.Token)) is not { } user)
                return HttpReply.Text(401, "the API server does not accept this token");

            if (!await reviews.MayReadMetricsAsync(user, limit.Token))
                return HttpReply.Text(403, $"{user.Username} may not get /metrics: bind the ClusterRole cpctl-metrics-reader");
        }
        catch (Exception e)
            when (e is KubernetesApiException or KubernetesTransportException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            return HttpReply.Text(503, $"no API server says who may read metrics: {e.Message}");
        }

        foreach (var (old, _) in _allowed.Where(entry => entry.Value <= now))
            _allowed.TryRemove(old, out _);

        _allowed[key] = now + Remembered;
        return null;
    }

    /// <summary>
    /// The cache key, hashed so that no token is stored. The prefix keeps a token from colliding with a certificate's names.
    /// </summary>
    private static string KeyOf(UserInfo? holder, string? token) =>
        Convert.ToHexString(
            SHA256.HashData(
                Encoding.UTF8.GetBytes(
                    holder is null ? $"token {token}" : $"certificate {string.Join('\0', [holder.Username, .. holder.Groups ?? []])}"
                )
            )
        );
}
