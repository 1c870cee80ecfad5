using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Updates.Releases.Oci;

/// <summary>Pulls and pushes over HTTPS as the OCI distribution specification defines, one request at a time.</summary>
/// <param name="credentials">Finds the credentials of a repository.</param>
/// <param name="prefix">A registry with an optional path, which is prepended to every image name.</param>
/// <param name="push">
/// Whether to request the push scope from the first request on. Some registries deny a pull-only token access to a repository that does not
/// exist yet, and some never list the push scope in their challenge.
/// </param>
internal sealed class RegistryClient(ReleaseHttpClient remote, RegistryCredentialProvider credentials, string prefix, bool push)
    : IImageSource,
        IImageTarget
{
    /// <summary>The slowest expected upload rate in bytes per second, from which an upload's timeout is computed.</summary>
    private const long SlowestUpload = 50_000;

    /// <summary>One login per image name, because a token is valid for one repository.</summary>
    private readonly Dictionary<string, RegistryLogin> _logins = new(StringComparer.Ordinal);

    public string Describe(string name) => ImageName.Repository(CoreDnsReleases.PathOf(prefix.TrimEnd('/'), name));

    public Task<OciManifest?> ManifestAsync(string name, string reference, CancellationToken cancellationToken) =>
        RunAsync(
            name,
            "fetched",
            async limit =>
            {
                using var response = await SendAsync(name, HttpMethod.Get, Url(name, $"manifests/{reference}"), body: null, limit.Token);
                return response.StatusCode == HttpStatusCode.NotFound
                    ? null
                    : OciManifest.Read(
                        Describe(name),
                        reference,
                        await ReleaseHttpClient.BodyAsync(response, OciManifest.LargestBytes, limit.Token)
                    );
            },
            cancellationToken
        );

    public Task ReadBlobAsync(string name, OciDescriptor blob, Stream target, CancellationToken cancellationToken) =>
        RunAsync(
            name,
            "fetched",
            async limit =>
            {
                using var response = await SendAsync(name, HttpMethod.Get, Url(name, $"blobs/{blob.Digest}"), body: null, limit.Token);
                await HttpErrorTranslator.ThrowIfFailedAsync(response, limit.Token);
                await using var body = await response.Content.ReadAsStreamAsync(limit.Token);
                target.SetLength(0);
                var buffer = new byte[64 << 10];
                // Stop at the announced size: a longer blob can't match the digest, and must not fill the disk.
                while (target.Position <= blob.Size && await body.ReadAsync(buffer, limit.Token) is > 0 and var length)
                {
                    await target.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
                    limit.CancelAfter(ReleaseHttpClient.RequestTimeout);
                }

                await blob.VerifyAsync(Describe(name), target, cancellationToken);
                return true;
            },
            cancellationToken
        );

    public Task<bool> HasBlobAsync(string name, OciDescriptor blob, CancellationToken cancellationToken) =>
        RunAsync(
            name,
            "written",
            async limit =>
            {
                using var response = await SendAsync(name, HttpMethod.Head, Url(name, $"blobs/{blob.Digest}"), body: null, limit.Token);
                return response.IsSuccessStatusCode; // The upload reports any other problem.
            },
            cancellationToken
        );

    public Task WriteBlobAsync(string name, OciDescriptor blob, Stream content, CancellationToken cancellationToken) =>
        RunAsync(
            name,
            "written",
            async limit =>
            {
                using var begun = await SendAsync(name, HttpMethod.Post, Url(name, "blobs/uploads/"), body: null, limit.Token);
                await HttpErrorTranslator.ThrowIfFailedAsync(begun, limit.Token);
                var upload = new Uri(
                    begun.RequestMessage!.RequestUri!,
                    begun.Headers.Location ?? throw new UriFormatException("the registry names no place for the upload")
                );
                if (upload.Scheme is not ("https" or "http"))
                    throw new UriFormatException("the registry names no web address for the upload");
                var url = ReleaseHttpClient.WithQuery(upload, [new("digest", blob.Digest)]);
                limit.CancelAfter(ReleaseHttpClient.RequestTimeout + TimeSpan.FromSeconds(content.Length / SlowestUpload));
                return await PutAsync(name, url, content, "application/octet-stream", limit.Token);
            },
            cancellationToken
        );

    /// <summary>
    /// Uploads a manifest, unless the registry already has it. A registry with immutable tags would refuse even an identical upload.
    /// </summary>
    public Task WriteManifestAsync(string name, OciManifest manifest, string? tag, CancellationToken cancellationToken) =>
        RunAsync(
            name,
            "written",
            async limit =>
            {
                var url = Url(name, $"manifests/{tag ?? manifest.Self.Digest}");
                var present = await DigestAtAsync(name, url, limit.Token);
                try
                {
                    return present == manifest.Self.Digest
                        || await PutAsync(name, url, new MemoryStream(manifest.Content), manifest.Self.MediaType, limit.Token);
                }
                catch (HttpRequestException e) when (present is not null && (int?)e.StatusCode is 400 or 403 or 405 or 409 or 412)
                {
                    throw new CpctlException(
                        ExitCode.Failed,
                        $"{Describe(name)}:{tag} can't be replaced",
                        $"the tag has another content, {present}, and {e.Message}",
                        "If the registry's tags are immutable, exempt this tag or publish to another repository. "
                            + "Otherwise check that the credentials may overwrite tags.",
                        e
                    );
                }
            },
            cancellationToken
        );

    private static bool IsDenial(HttpStatusCode? status) => status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;

    /// <summary>
    /// Runs a registry request with the repository's credentials. They are looked up before the request's time limit starts, because a
    /// credential helper may wait for user input.
    /// </summary>
    private async Task<T> RunAsync<T>(
        string name,
        string verb,
        Func<CancellationTokenSource, Task<T>> call,
        CancellationToken cancellationToken
    )
    {
        var (found, helperFailure) = await credentials.FindAsync(Describe(name), cancellationToken);
        _logins.TryAdd(name, new RegistryLogin(remote, Describe(name).Split('/', 2)[1], found));
        try
        {
            return await remote.RunAsync($"{Describe(name)} can't be {verb}", call, cancellationToken);
        }
        catch (CpctlException e) when (helperFailure is not null && IsDenial((e.InnerException as HttpRequestException)?.StatusCode))
        {
            throw new CpctlException(
                e.Code,
                e.What,
                $"{e.InnerException!.Message}, and {helperFailure}",
                "Install the helper on PATH and log in with it, or remove it from the file that --registry-credentials names.",
                e.InnerException
            );
        }
    }

    /// <returns>The manifest's digest; null if the registry has no such manifest or refuses to return it.</returns>
    private async Task<string?> DigestAtAsync(string name, Uri manifest, CancellationToken cancellationToken)
    {
        using var head = await SendAsync(name, HttpMethod.Head, manifest, body: null, cancellationToken);
        if (head.StatusCode == HttpStatusCode.NotFound)
            return null;
        var named = head.IsSuccessStatusCode && head.Headers.TryGetValues("Docker-Content-Digest", out var values) ? values : [];
        if (named.FirstOrDefault(OciDescriptor.IsDigest) is { } digest)
            return digest;
        using var response = await SendAsync(name, HttpMethod.Get, manifest, body: null, cancellationToken);
        return response.IsSuccessStatusCode
            ? OciDescriptor.Of("", await ReleaseHttpClient.BodyAsync(response, OciManifest.LargestBytes, cancellationToken)).Digest
            : null;
    }

    private async Task<bool> PutAsync(string name, Uri url, Stream content, string type, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(
            name,
            HttpMethod.Put,
            url,
            () => new RetryableStreamContent(content) { Headers = { ContentType = new(type) } },
            cancellationToken
        );
        await HttpErrorTranslator.ThrowIfFailedAsync(response, cancellationToken);
        return true;
    }

    private Uri Url(string name, string rest)
    {
        var parts = Describe(name).Split('/', 2);
        return new Uri($"https://{(parts[0] == "docker.io" ? "registry-1.docker.io" : parts[0])}/v2/{parts[1]}/{rest}");
    }

    /// <summary>
    /// Sends a request, logging in if the registry demands it. Redirect and upload targets on other servers never get the login.
    /// </summary>
    private async Task<HttpResponseMessage> SendAsync(
        string name,
        HttpMethod method,
        Uri url,
        Func<HttpContent>? body,
        CancellationToken cancellationToken
    )
    {
        var (registry, login) = (Url(name, ""), _logins[name]);
        var isRead = method == HttpMethod.Get || method == HttpMethod.Head;

        // Allow redirects to plain HTTP for blobs, which are verified by their digest.
        var mayLeaveTls = isRead && url.Segments[^2] == "blobs/";
        var response = await remote.SendAsync(url, Request, mayLeaveTls, cancellationToken);
        if (!IsDenial(response.StatusCode) || !ReleaseHttpClient.IsSameServer(response.RequestMessage!.RequestUri!, registry))
            return response;

        // Log in after a 403 only if the response has a WWW-Authenticate challenge, such as insufficient_scope.
        var challenges = AuthChallenge.Of(response);
        if (response.StatusCode == HttpStatusCode.Forbidden && challenges.Count == 0)
            return response;
        try
        {
            if (!await LogInAsync())
                return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }

        response.Dispose();
        return await remote.SendAsync(url, Request, mayLeaveTls, cancellationToken);

        async Task<bool> LogInAsync()
        {
            try
            {
                return await login.AnswerAsync(challenges, push, cancellationToken);
            }
            catch (HttpRequestException e) when (push && IsDenial(e.StatusCode) && isRead)
            {
                // Retry without the push scope, which a dry run doesn't need: some token services deny a request if one scope is forbidden.
                return await login.AnswerAsync(challenges, push: false, cancellationToken);
            }
        }

        HttpRequestMessage Request(Uri next)
        {
            var request = new HttpRequestMessage(method, next) { Content = body?.Invoke() };
            request.Headers.Authorization = ReleaseHttpClient.IsSameServer(next, registry) ? login.Authorization : null;
            foreach (var type in OciManifest.Types.Append("*/*"))
                request.Headers.Accept.ParseAdd(type);
            return request;
        }
    }
}
