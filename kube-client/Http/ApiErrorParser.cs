using System.Text;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient.Http;

/// <summary>Turns error responses and ERROR events into exceptions.</summary>
internal static class ApiErrorParser
{
    private const int LongestText = 1000;

    public static async Task<KubernetesApiException> FromAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        var status = JsonRecordReader.TryRead(body, ApiStatusJson.Default.ApiStatus);
        var text = status?.Message ?? Encoding.UTF8.GetString(body.AsSpan(0, Math.Min(body.Length, LongestText))).Trim();
        var message = text.Length > 0 ? text : response.ReasonPhrase ?? "the server gave no reason";
        var wait = response.Headers.RetryAfter?.Delta
            ?? (status?.Details?.RetryAfterSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null);
        return new KubernetesApiException(response.StatusCode, status?.Reason ?? "", message)
        {
            RetryAfter = wait,
            Path = response.RequestMessage?.RequestUri?.AbsolutePath,
        };
    }

    public static KubernetesApiException From(ApiStatus? status) =>
        new((System.Net.HttpStatusCode)(status?.Code ?? 500), status?.Reason ?? "", status?.Message ?? "the watch ended with an error");
}
