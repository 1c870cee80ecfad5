using System.Net;
using System.Net.WebSockets;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Http;

/// <summary>
/// Sends requests to one of the API servers. It tries the next only if no connection could be made, because only then is it certain that
/// the request had no effect. Credentials are reloaded when their files change or the server rejects them.
/// </summary>
internal sealed partial class ApiConnection(
    ClusterConnectionConfig access,
    KubernetesClientOptions options,
    TimeProvider time,
    ILogger logger
) : IDisposable
{
    /// <summary>How long an API server may take to open an exec stream. It exceeds the server's 30-second wait for a kubelet.</summary>
    private static readonly TimeSpan StreamLimit = TimeSpan.FromSeconds(45);

    private readonly EndpointFailoverOrder _preference = new(options.ReturnAfter, time);
    private readonly SemaphoreSlim _renewal = new(1, 1);
    private ClusterConnectionConfig _access = access;
    private ApiTransport? _transport;
    private long _checkedAt;

    /// <summary>
    /// Loads the credentials before a request's timeout starts, because a credential plugin may take longer than a request.
    /// </summary>
    /// <exception cref="KubernetesTransportException">The plugin returned no credentials.</exception>
    public Task PrepareAsync(CancellationToken cancellationToken) => CurrentAsync(null, cancellationToken);

    /// <param name="build">Makes the request for an endpoint; called once per attempt.</param>
    /// <param name="cancellationToken">Ends the wait for the response's headers.</param>
    /// <exception cref="KubernetesTransportException">No endpoint answered.</exception>
    public async Task<HttpResponseMessage> SendAsync(Func<Uri, HttpRequestMessage> build, CancellationToken cancellationToken)
    {
        var current = await CurrentAsync(null, cancellationToken);
        var response = await SendAsync(current, build, cancellationToken);
        var canRenew = current.Access.Reload is not null || current.Access.CredentialSource is not null;
        if (response.StatusCode != HttpStatusCode.Unauthorized || !canRenew)
            return response;

        // Retry once with reloaded credentials, because the rejected ones may have been renewed in the meantime.
        response.Dispose();
        return await SendAsync(await CurrentAsync(current, cancellationToken), build, cancellationToken);
    }

    /// <summary>Opens a WebSocket to the first endpoint that accepts it.</summary>
    /// <param name="path">Path and query.</param>
    /// <param name="protocol">The subprotocol to agree on.</param>
    /// <exception cref="KubernetesTransportException">Every endpoint was unreachable or refused.</exception>
    public async Task<WebSocket> ConnectAsync(string path, string protocol, CancellationToken cancellationToken)
    {
        var current = await CurrentAsync(null, cancellationToken);
        var endpoints = current.Access.Endpoints;
        var failures = new List<string>();
        foreach (var index in _preference.Order(endpoints.Count))
        {
            using var limit = new TimeoutToken(StreamLimit, time, cancellationToken);
            try
            {
                return await current.ConnectAsync(new Uri(endpoints[index].AbsoluteUri.TrimEnd('/') + path), protocol, limit.Token);
            }
            catch (Exception e)
                when (e is WebSocketException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                failures.Add($"{endpoints[index].Authority}: {Reason(e)}");
            }
        }

        throw new KubernetesTransportException($"No API server opened a stream ({string.Join("; ", failures)}).", null);
    }

    public void Dispose()
    {
        _transport?.Dispose();
        _renewal.Dispose();
    }

    private static bool CouldNotConnect(Exception exception, CancellationToken cancellationToken) =>
        exception switch
        {
            HttpRequestException http => http.HttpRequestError
                is HttpRequestError.ConnectionError
                    or HttpRequestError.NameResolutionError
                    or HttpRequestError.SecureConnectionError
                    or HttpRequestError.ProxyTunnelError,

            // Treat a cancellation that the caller did not request as a connect timeout; the HTTP handler reports it that way.
            OperationCanceledException => !cancellationToken.IsCancellationRequested,
            _ => false,
        };

    private async Task<HttpResponseMessage> SendAsync(
        ApiTransport current,
        Func<Uri, HttpRequestMessage> build,
        CancellationToken cancellationToken
    )
    {
        var endpoints = current.Access.Endpoints;
        var failures = new List<string>();
        foreach (var index in _preference.Order(endpoints.Count))
        {
            using var request = build(endpoints[index]);
            try
            {
                var response = await current.SendAsync(request, cancellationToken);
                _preference.Worked(index);
                ControllerRuntimeMetrics.Answered(request.Method, (int)response.StatusCode, time.GetUtcNow());
                return response;
            }
            catch (Exception ex) when (CouldNotConnect(ex, cancellationToken))
            {
                ControllerRuntimeMetrics.NotAnswered(request.Method);
                failures.Add($"{endpoints[index].Authority}: {Reason(ex)}");
                if (endpoints.Count > 1)
                    LogNext(logger, endpoints[index].Authority, Reason(ex));
            }
            catch (OperationCanceledException)
            {
                // The request timed out or was cancelled. Try another endpoint first next time, because this one may hang.
                _preference.Avoid(index);
                ControllerRuntimeMetrics.NotAnswered(request.Method);
                throw;
            }
            catch (Exception ex) when (ex is HttpRequestException or IOException)
            {
                ControllerRuntimeMetrics.NotAnswered(request.Method);
                throw new KubernetesTransportException($"The API server at {endpoints[index].Authority} broke off: {Reason(ex)}", ex);
            }
        }

        throw new KubernetesTransportException($"No API server can be reached ({string.Join("; ", failures)}).", null);
    }

    private static string Reason(Exception exception) =>
        exception is OperationCanceledException ? "no connection in time" : HttpFailure.Reason(exception);

    /// <param name="refused">The transport whose credentials were rejected; null if there is none.</param>
    private async Task<ApiTransport> CurrentAsync(ApiTransport? refused, CancellationToken cancellationToken)
    {
        if (_transport is { } existing && existing != refused && !IsCheckDue())
            return existing;

        await _renewal.WaitAsync(cancellationToken);
        try
        {
            if (_transport is { } current && current != refused && !current.IsStale(time.GetUtcNow()))
            {
                _checkedAt = time.GetTimestamp();
                return current;
            }

            return await RenewAsync(cancellationToken);
        }
        finally
        {
            _renewal.Release();
        }
    }

    private async Task<ApiTransport> RenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_transport is not null && _access.Reload is { } reload)
                _access = reload();

            // The old transport is not disposed: watches may still use it, and its connections close when idle.
            _transport = await ApiTransport.CreateAsync(_access, options, time, cancellationToken);
        }
        catch (Exception ex) when (_transport is not null && !cancellationToken.IsCancellationRequested)
        {
            // Keep the current credentials, which may still be valid; their files may be half replaced right now.
            LogReloadFailed(logger, ex.Message);
            FailureTracker.Current?.Notice("reloading the API credentials", ex, FailureTracker.ReportAfter);
        }

        _checkedAt = time.GetTimestamp();
        return _transport!;
    }

    private bool IsCheckDue() => time.GetElapsedTime(_checkedAt) >= TimeSpan.FromSeconds(1);

    [LoggerMessage(1100, LogLevel.Debug, "{Endpoint} can't be reached, trying the next: {Reason}")]
    private static partial void LogNext(ILogger logger, string endpoint, string reason);

    [LoggerMessage(1101, LogLevel.Warning, "Credentials could not be read again, continuing with the old ones: {Reason}")]
    private static partial void LogReloadFailed(ILogger logger, string reason);
}
