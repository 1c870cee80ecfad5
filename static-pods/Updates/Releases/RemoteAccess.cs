using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Access;
using Cpctl.Api.Kubernetes.Resilience;
using Cpctl.Api.Node.Registries;
using Cpctl.StaticPods.Updates.Releases.Oci;

namespace Cpctl.StaticPods.Updates.Releases;

/// <summary>Requests to web servers and registries: each has a limit in time, is tried again, and fails with an explanation.</summary>
/// <param name="trust">Null for the machine's authorities.</param>
/// <param name="credentials">For registries; null for none.</param>
/// <param name="useProxy">Whether HTTPS_PROXY and the like count.</param>
/// <param name="time">Clock.</param>
internal sealed class RemoteAccess(TrustAnchors? trust, CredentialsFile? credentials, bool useProxy, TimeProvider time) : IDisposable
{
    /// <summary>How long a server may be silent.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            UseCookies = false,
            UseProxy = useProxy,
            SslOptions = (trust ?? TrustAnchors.OfSystem()).ClientOptions(),
        }
    )
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    public void Dispose() => _http.Dispose();

    /// <param name="address">As spec.updates.source.</param>
    /// <exception cref="CpctlException">BadInput (2): it is no such address.</exception>
    public IIndexPlace IndexAt(string address)
    {
        if (Uri.TryCreate(address, UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
            return new WebIndex(this, address);
        return ArtifactAddress.TryParse(address) is { } artifact
            ? new RegistryIndex(Registry(artifact.Registry), artifact)
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{address} is not a valid address",
                ArtifactAddress.IsMeant(address) ? ArtifactAddress.Form : "it is no URL with http, https or oci",
                "Use an address such as https://releases.example.org/index.json or oci://registry.example.org/releases:stable."
            );
    }

    /// <param name="prefix">As spec.imageRepository.</param>
    public RegistryClient Registry(string prefix) => new(this, credentials, prefix);

    /// <returns>The answer as soon as its headers are there.</returns>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);

    /// <param name="what">What a failure means, as in "x can't be fetched".</param>
    /// <param name="call">May be repeated. Its argument cancels after <see cref="RequestTimeout"/>, unless the call puts that off.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="CpctlException">Unreachable (4): the server is away, slow or overloaded. Failed (1): it says no.</exception>
    public Task<T> RunAsync<T>(string what, Func<CancellationTokenSource, Task<T>> call, CancellationToken cancellationToken) =>
        RetryPipeline.ReleaseTransfer.RunAsync(
            async token =>
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
                limit.CancelAfter(RequestTimeout);
                try
                {
                    return await call(limit);
                }
                catch (Exception e) when (!token.IsCancellationRequested)
                {
                    if (Explain(what, e) is { } explained)
                        throw explained;
                    throw;
                }
            },
            e => e is CpctlException { Code: ExitCode.Unreachable },
            time,
            cancellationToken
        );

    /// <exception cref="HttpRequestException">The status is no success, or the body is larger than <paramref name="largest"/>.</exception>
    public static async Task<byte[]> BodyAsync(HttpResponseMessage response, int largest, CancellationToken cancellationToken)
    {
        EnsureSuccess(response);
        await response.Content.LoadIntoBufferAsync(largest, cancellationToken);
        return await response.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    /// <exception cref="HttpRequestException">The status is no success.</exception>
    public static void EnsureSuccess(HttpResponseMessage response)
    {
        if (!response.IsSuccessStatusCode)
        {
            throw new HttpRequestException(
                $"the server answers {(int)response.StatusCode} {response.StatusCode}",
                inner: null,
                response.StatusCode
            );
        }
    }

    private static CpctlException? Explain(string what, Exception failure)
    {
        const string Later = "Check the address and the network, and run the same command again.";
        var why = failure.GetBaseException().Message;
        return failure switch
        {
            OperationCanceledException => new(ExitCode.Unreachable, what, "the server does not answer in time", Later, failure),
            HttpRequestException { StatusCode: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden } => new(
                ExitCode.Failed,
                what,
                $"{why}: credentials are missing, wrong or not sufficient",
                "Give credentials for a registry with --credentials.",
                failure
            ),
            HttpRequestException { InnerException: AuthenticationException } => new(
                ExitCode.Failed,
                what,
                why,
                "The server must use TLS. If a CA of your own signed its certificate, name that with --ca-file.",
                failure
            ),
            HttpRequestException { StatusCode: < HttpStatusCode.InternalServerError and not HttpStatusCode.TooManyRequests }
            or HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded }
            or UriFormatException
            or JsonException => new(ExitCode.Failed, what, why, "Check the address, and the server's log.", failure),
            HttpRequestException or HttpIOException or IOException { InnerException: SocketException } => new(
                ExitCode.Unreachable,
                what,
                why,
                Later,
                failure
            ),
            _ => null,
        };
    }
}
