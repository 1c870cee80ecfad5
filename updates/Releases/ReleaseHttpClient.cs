using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Proxies;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Registries;
using Cpctl.Updates.Releases.Oci;

namespace Cpctl.Updates.Releases;

/// <summary>Sends requests to web servers and registries, with timeouts, retries and errors that explain the failure.</summary>
/// <param name="trust">The trusted CAs; null for the system's.</param>
/// <param name="credentials">The registry credentials; null for none.</param>
/// <param name="proxies">The rules that choose each request's proxy.</param>
internal sealed class ReleaseHttpClient(TrustAnchors? trust, DockerConfigCredentials? credentials, ProxySelector proxies, TimeProvider time)
    : IDisposable
{
    /// <summary>How long a request may wait for the server without receiving anything.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private const int MostRedirects = 10;

    private readonly HttpClient _http = new(
        Network.Current.Handler(
            proxies.Apply(
                new SocketsHttpHandler
                {
                    UseCookies = false,
                    AllowAutoRedirect = false,
                    SslOptions = (trust ?? TrustAnchors.OfSystem()).ClientOptions(),
                }
            )
        )
    )
    {
        Timeout = Timeout.InfiniteTimeSpan,

        // Send a User-Agent, because firewalls in front of registries refuse requests without one.
        DefaultRequestHeaders = { { "User-Agent", "cpctl" } },
    };

    private readonly RegistryCredentialProvider _credentials = new(credentials, time);

    public void Dispose() => _http.Dispose();

    /// <param name="address">As spec.updates.source.</param>
    /// <param name="push">Whether the index is going to be written.</param>
    /// <exception cref="CpctlException">The address is invalid (exit code 2).</exception>
    public IReleaseIndexLocation IndexAt(string address, bool push = false)
    {
        if (Uri.TryCreate(address, UriKind.Absolute, out var url) && url.Scheme is "http" or "https")
            return new HttpReleaseIndexLocation(this, address);
        return OciArtifactAddress.TryParse(address) is { } artifact
            ? new RegistryReleaseIndexLocation(Registry(artifact.Registry, push), artifact)
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{address} is not a valid address",
                OciArtifactAddress.HasOciScheme(address) ? OciArtifactAddress.Form : "it is no URL with http, https or oci",
                "Use an address such as https://releases.example.org/index.json or oci://registry.example.org/releases:stable."
            );
    }

    /// <param name="prefix">As spec.imageRepository.</param>
    /// <param name="push">Whether images are going to be written.</param>
    /// <exception cref="CpctlException">The prefix is invalid (exit code 2).</exception>
    public RegistryClient Registry(string prefix, bool push = false)
    {
        var registry = new RegistryClient(this, _credentials, prefix, push);
        return
            !prefix.Contains('@', StringComparison.Ordinal)
            && OciArtifactAddress.TryParse($"oci://{registry.Describe("etcd")}:tag") is not null
            ? registry
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{prefix[(prefix.LastIndexOf('@') + 1)..]} is not a valid repository of images",
                "it must be a registry with an optional path in lower case, without scheme, login, tag or digest",
                "Use a name such as registry.example.org/k8s, and give a login with --registry-credentials."
            );
    }

    /// <summary>
    /// Sends a request and follows redirects itself, because .NET drops the Authorization header even on a same-server redirect.
    /// </summary>
    /// <param name="url">Where the first request goes.</param>
    /// <param name="build">Makes the request for each URL, and decides whether that server gets a login.</param>
    /// <param name="mayLeaveTls">Follows a redirect from https to http: for content that is verified by its digest.</param>
    /// <returns>The response, as soon as its headers have arrived.</returns>
    public async Task<HttpResponseMessage> SendAsync(
        Uri url,
        Func<Uri, HttpRequestMessage> build,
        bool mayLeaveTls,
        CancellationToken cancellationToken
    )
    {
        for (var redirects = 0; redirects <= MostRedirects; redirects++)
        {
            using var request = build(url);
            var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);

            // Don't follow a 303 for a write: it redirects to a GET, whose success would not mean that anything was written.
            var isRead = request.Method == HttpMethod.Get || request.Method == HttpMethod.Head;
            var isRedirect =
                (int)response.StatusCode is 301 or 302 or 307 or 308 || (response.StatusCode == HttpStatusCode.SeeOther && isRead);
            if (!isRedirect || response.Headers.Location is not { } location)
                return response;
            response.Dispose();
            var next = new Uri(url, location);
            if (next.Scheme != Uri.UriSchemeHttps && !(next.Scheme == Uri.UriSchemeHttp && (mayLeaveTls || url.Scheme == next.Scheme)))
                throw new UriFormatException($"the server redirects to {next.Scheme}://{next.Authority}, which does not use https");
            url = next;
        }

        throw new UriFormatException($"the server redirects more than {MostRedirects} times");
    }

    /// <summary>Whether two URLs have the same scheme, host and port.</summary>
    public static bool IsSameServer(Uri one, Uri other) =>
        Uri.Compare(one, other, UriComponents.SchemeAndServer, UriFormat.UriEscaped, StringComparison.OrdinalIgnoreCase) == 0;

    public static Uri WithQuery(Uri url, IEnumerable<KeyValuePair<string, string>> fields) =>
        new(
            $"{url.GetLeftPart(UriPartial.Path)}{(url.Query.Length > 1 ? url.Query + '&' : "?")}"
                + string.Join('&', fields.Select(field => $"{field.Key}={Uri.EscapeDataString(field.Value)}"))
        );

    /// <param name="what">What a failure means, as in "x can't be fetched".</param>
    /// <param name="call">
    /// The request, which may be retried. Its argument cancels after <see cref="RequestTimeout"/> unless the call extends that.
    /// </param>
    /// <exception cref="CpctlException">The server is down, slow or overloaded (exit code 4), or refuses the request (1).</exception>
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

    /// <exception cref="HttpRequestException">The status is an error, or the body is larger than <paramref name="largest"/>.</exception>
    public static async Task<byte[]> BodyAsync(HttpResponseMessage response, int largest, CancellationToken cancellationToken)
    {
        await HttpErrorTranslator.ThrowIfFailedAsync(response, cancellationToken);
        await response.Content.LoadIntoBufferAsync(largest, cancellationToken);
        return await response.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    private static CpctlException? Explain(string what, Exception failure)
    {
        const string Later = "Check the address and the network, and run the same command again.";
        var why = failure.GetBaseException().Message;
        return failure switch
        {
            OperationCanceledException => new(ExitCode.Unreachable, what, "the server does not answer in time", Later, failure),
            HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError } proxy => new(
                proxy.StatusCode < HttpStatusCode.InternalServerError ? ExitCode.Failed : ExitCode.Unreachable,
                what,
                why,
                "Check HTTPS_PROXY and HTTP_PROXY, or add the server to NO_PROXY."
            ),
            HttpRequestException { StatusCode: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden } => new(
                ExitCode.Failed,
                what,
                $"{why}: credentials are missing, wrong or not sufficient",
                "Give credentials for a registry with --registry-credentials.",
                failure
            ),
            HttpRequestException { InnerException: AuthenticationException } => new(
                ExitCode.Failed,
                what,
                why,
                "The server must use TLS. If a CA of your own signed its certificate, name that with --ca-file.",
                failure
            ),
            HttpRequestException
            {
                StatusCode: < HttpStatusCode.InternalServerError and not (HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout)
            }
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
