using System.Net;
using System.Net.Http.Headers;
using Cpctl.Api.Node.Registries;

namespace Cpctl.StaticPods.Updates.Releases.Oci;

/// <summary>Pull and push of the OCI distribution specification, over https. One request at a time.</summary>
/// <param name="remote">Sends requests.</param>
/// <param name="credentials">Null for none.</param>
/// <param name="prefix">A registry, with or without a path: what stands before every name.</param>
internal sealed class RegistryClient(RemoteAccess remote, CredentialsFile? credentials, string prefix) : IImageSource, IImageTarget
{
    /// <summary>Bytes in a second. An upload gets as much time as it takes at this rate.</summary>
    private const long SlowestUpload = 50_000;

    /// <summary>By name: a token is for one repository.</summary>
    private readonly Dictionary<string, AuthenticationHeaderValue> _logins = new(StringComparer.Ordinal);

    public string Describe(string name) => ImageName.Repository($"{prefix.TrimEnd('/')}/{name}");

    public Task<OciManifest?> ManifestAsync(string name, string reference, CancellationToken cancellationToken) =>
        remote.RunAsync(
            $"{Describe(name)} can't be fetched",
            async limit =>
            {
                using var response = await SendAsync(name, HttpMethod.Get, Url(name, $"manifests/{reference}"), body: null, limit.Token);
                return response.StatusCode == HttpStatusCode.NotFound
                    ? null
                    : OciManifest.Read(
                        Describe(name),
                        reference,
                        await RemoteAccess.BodyAsync(response, OciManifest.LargestBytes, limit.Token)
                    );
            },
            cancellationToken
        );

    public Task ReadBlobAsync(string name, OciPart blob, Stream target, CancellationToken cancellationToken) =>
        remote.RunAsync(
            $"{Describe(name)} can't be fetched",
            async limit =>
            {
                using var response = await SendAsync(name, HttpMethod.Get, Url(name, $"blobs/{blob.Digest}"), body: null, limit.Token);
                RemoteAccess.EnsureSuccess(response);
                await using var body = await response.Content.ReadAsStreamAsync(limit.Token);
                target.SetLength(0);
                var buffer = new byte[64 << 10];
                // What is longer than announced has another digest, and need not fill the disk to prove it.
                while (target.Position <= blob.Size && await body.ReadAsync(buffer, limit.Token) is > 0 and var length)
                {
                    await target.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
                    limit.CancelAfter(RemoteAccess.RequestTimeout);
                }

                await blob.VerifyAsync(Describe(name), target, cancellationToken);
                return true;
            },
            cancellationToken
        );

    public Task<bool> HasBlobAsync(string name, OciPart blob, CancellationToken cancellationToken) =>
        remote.RunAsync(
            $"{Describe(name)} can't be written",
            async limit =>
            {
                using var response = await SendAsync(name, HttpMethod.Head, Url(name, $"blobs/{blob.Digest}"), body: null, limit.Token);
                return response.IsSuccessStatusCode; // The upload tells of any other problem.
            },
            cancellationToken
        );

    public Task WriteBlobAsync(string name, OciPart blob, Stream content, CancellationToken cancellationToken) =>
        remote.RunAsync(
            $"{Describe(name)} can't be written",
            async limit =>
            {
                var uploads = Url(name, "blobs/uploads/");
                using var begun = await SendAsync(name, HttpMethod.Post, uploads, body: null, limit.Token);
                RemoteAccess.EnsureSuccess(begun);
                var upload = new Uri(
                    uploads,
                    begun.Headers.Location ?? throw new UriFormatException("the registry names no place for the upload")
                );
                var url = new Uri($"{upload.AbsoluteUri}{(upload.Query.Length > 0 ? '&' : '?')}digest={Uri.EscapeDataString(blob.Digest)}");
                limit.CancelAfter(RemoteAccess.RequestTimeout + TimeSpan.FromSeconds(content.Length / SlowestUpload));
                return await PutAsync(name, url, content, "application/octet-stream", limit.Token);
            },
            cancellationToken
        );

    public Task WriteManifestAsync(string name, OciManifest manifest, string? tag, CancellationToken cancellationToken) =>
        remote.RunAsync(
            $"{Describe(name)} can't be written",
            limit =>
                PutAsync(
                    name,
                    Url(name, $"manifests/{tag ?? manifest.Self.Digest}"),
                    new MemoryStream(manifest.Content),
                    manifest.Self.MediaType,
                    limit.Token
                ),
            cancellationToken
        );

    private async Task<bool> PutAsync(string name, Uri url, Stream content, string type, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(
            name,
            HttpMethod.Put,
            url,
            () => new StreamBody(content) { Headers = { ContentType = new(type) } },
            cancellationToken
        );
        RemoteAccess.EnsureSuccess(response);
        return true;
    }

    private Uri Url(string name, string rest)
    {
        var parts = Describe(name).Split('/', 2);
        return new Uri($"https://{(parts[0] == "docker.io" ? "registry-1.docker.io" : parts[0])}/v2/{parts[1]}/{rest}");
    }

    /// <summary>Logs in when the registry asks for it. Hosts that it redirects to, or names for uploads, never see the login.</summary>
    private async Task<HttpResponseMessage> SendAsync(
        string name,
        HttpMethod method,
        Uri url,
        Func<HttpContent>? body,
        CancellationToken cancellationToken
    )
    {
        var registry = Url(name, "").GetLeftPart(UriPartial.Authority);
        var response = await OnceAsync();
        if (response.StatusCode != HttpStatusCode.Unauthorized || !IsRegistry(response.RequestMessage?.RequestUri))
            return response;
        response.Dispose();
        if (
            await new RegistryLogin(remote, credentials?.For(Describe(name))).AnswerAsync(
                response.Headers.WwwAuthenticate,
                cancellationToken
            )
            is not { } login
        )
        {
            return response;
        }

        _logins[name] = login;
        return await OnceAsync();

        bool IsRegistry(Uri? other) => other?.GetLeftPart(UriPartial.Authority) == registry;

        async Task<HttpResponseMessage> OnceAsync()
        {
            using var request = new HttpRequestMessage(method, url) { Content = body?.Invoke() };
            request.Headers.Authorization = IsRegistry(url) ? _logins.GetValueOrDefault(name) : null;
            foreach (var type in OciManifest.Types.Append("*/*"))
                request.Headers.Accept.ParseAdd(type);
            return await remote.SendAsync(request, cancellationToken);
        }
    }
}
