using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.KubeClient.Http;

/// <summary>Sends one request within a time limit, and maps every failure to one of the client's two exception types.</summary>
internal sealed class ApiRequestSender(ApiConnection connection, TimeSpan limit, TimeProvider time)
{
    public const string Json = "application/json";

    /// <summary>Whether every request other than a GET asks for a dry run.</summary>
    public bool IsDryRun { get; init; }

    public Task<TResult> SendAsync<TResult>(
        HttpMethod method,
        string path,
        byte[]? body,
        string contentType,
        JsonSerializerContext serializers,
        CancellationToken cancellationToken
    ) =>
        WithinLimitAsync(
            method,
            path,
            async token =>
            {
                var separator = path.Contains('?', StringComparison.Ordinal) ? '&' : '?';
                var target = IsDryRun && method != HttpMethod.Get ? $"{path}{separator}dryRun=All" : path;
                var sent = OkAsync(endpoint => Request(method, endpoint, target, body, contentType, Accepted<TResult>()), token);

                // Prepare the serializer while the request is in flight, because preparing it takes as long as the first TLS handshake.
                var json = serializers.Options.GetTypeInfo<TResult>();
                using var response = await sent;

                if (typeof(TResult) == typeof(JsonObject))
                    return (TResult)(object)StrictJson.ParseObject(await response.Content.ReadAsByteArrayAsync(token));
                await using var stream = await response.Content.ReadAsStreamAsync(token);
                return NullItems.Reject(await JsonSerializer.DeserializeAsync(stream, json, token), json)
                    ?? throw new KubernetesTransportException($"The answer to {method} {path} is empty.", null);
            },
            cancellationToken
        );

    public Task<TResult> GetAsync<TResult>(string path, JsonSerializerContext serializers, CancellationToken cancellationToken) =>
        SendAsync<TResult>(HttpMethod.Get, path, null, Json, serializers, cancellationToken);

    public Task<string> GetTextAsync(string path, string accept, CancellationToken cancellationToken) =>
        WithinLimitAsync(
            HttpMethod.Get,
            path,
            async token =>
            {
                using var response = await OkAsync(endpoint => Request(HttpMethod.Get, endpoint, path, null, Json, accept), token);
                return await response.Content.ReadAsStringAsync(token);
            },
            cancellationToken
        );

    /// <summary>
    /// Sends a GET and returns the successful response, whose body the caller reads and disposes. The timeout covers only the headers.
    /// </summary>
    public Task<HttpResponseMessage> OpenAsync(string path, CancellationToken cancellationToken) =>
        WithinLimitAsync(
            HttpMethod.Get,
            path,
            token => OkAsync(endpoint => Request(HttpMethod.Get, endpoint, path, null, Json, Json), token),
            cancellationToken
        );

    /// <summary>
    /// Returns the Accept header. It requests only metadata when that is all the caller reads, because a CRD has hundreds of KiB of schema.
    /// </summary>
    private static string Accepted<TResult>() =>
        typeof(TResult) == typeof(MetadataOnlyObject) ? $"{Json};as=PartialObjectMetadata;g=meta.k8s.io;v=v1,{Json}" : Json;

    private static HttpRequestMessage Request(HttpMethod method, Uri endpoint, string path, byte[]? body, string contentType, string accept)
    {
        var request = new HttpRequestMessage(method, new Uri(endpoint.AbsoluteUri.TrimEnd('/') + path));
        request.Headers.TryAddWithoutValidation("Accept", accept);
        request.Headers.TryAddWithoutValidation("User-Agent", "cpctl");
        if (body is not null)
            request.Content = new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue(contentType) } };

        return request;
    }

    /// <summary>Whether the API server rejected a list or watch because it is still filling that kind's watch cache.</summary>
    private static bool IsCacheFilling(Exception failure) =>
        failure is KubernetesApiException { Status: HttpStatusCode.TooManyRequests }
        && failure.Message.Contains("storage is (re)initializing", StringComparison.Ordinal);

    private async Task<HttpResponseMessage> OkAsync(Func<Uri, HttpRequestMessage> build, CancellationToken cancellationToken)
    {
        try
        {
            return await OnceAsync(build, cancellationToken);
        }
        catch (KubernetesApiException e) when (IsCacheFilling(e))
        {
            // Use the retry pipeline only after a first failure, because building it takes longer than most requests.
            return await RetryPipeline.CacheFills.RunAsync(token => OnceAsync(build, token), IsCacheFilling, time, cancellationToken);
        }
    }

    private async Task<HttpResponseMessage> OnceAsync(Func<Uri, HttpRequestMessage> build, CancellationToken cancellationToken)
    {
        var response = await connection.SendAsync(build, cancellationToken);
        if (response.IsSuccessStatusCode)
            return response;

        using (response)
            throw await ApiErrorParser.FromAsync(response, cancellationToken);
    }

    private async Task<TResult> WithinLimitAsync<TResult>(
        HttpMethod method,
        string path,
        Func<CancellationToken, Task<TResult>> action,
        CancellationToken cancellationToken
    )
    {
        await connection.PrepareAsync(cancellationToken);
        using var limited = new TimeoutToken(limit, time, cancellationToken);
        try
        {
            return await action(limited.Token);
        }
        catch (OperationCanceledException ex) when (!cancellationToken.IsCancellationRequested)
        {
            throw new KubernetesTransportException(
                $"The API server did not answer {method} {path.Split('?')[0]} within {limit.TotalSeconds} s.",
                ex
            );
        }
        catch (Exception ex) when (ex is HttpRequestException or IOException or JsonException)
        {
            throw new KubernetesTransportException($"The API server's answer is incomplete or invalid: {ex.Message}", ex);
        }
    }
}
