using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Etcd.Tests.Real;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Recovery.Tests.ObjectRestore.Real;

/// <summary>A kube-apiserver on loopback. The test's own requests use plain HTTP calls, so they share no code with the product.</summary>
internal sealed class RealApiServer : IAsyncDisposable
{
    public const string Token = "administrator";

    private readonly KubernetesProcess _process;
    private readonly string _authorityPem;
    private readonly HttpClient _http;

    private RealApiServer(KubernetesProcess process, int port, string authorityPem)
    {
        (_process, _authorityPem, Url) = (process, authorityPem, new Uri($"https://127.0.0.1:{port}"));
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPem(authorityPem);
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } });
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token);
    }

    public Uri Url { get; }

    public ClusterConnectionConfig Access =>
        new()
        {
            Endpoints = [Url],
            AuthorityPem = _authorityPem,
            BearerToken = Token,
        };

    /// <param name="prefix">The first part of the server's keys in etcd, without slashes.</param>
    public static async Task<RealApiServer> StartAsync(string folder, Certificates certificates, string etcd, string prefix)
    {
        var (port, tokens) = (Ports.Free(), Path.Combine(folder, $"{prefix}.csv"));
        await File.WriteAllTextAsync(tokens, $"{Token},admin,1,system:masters\n", Cancellation);
        var process = await KubernetesProcess.StartAsync(
            "kube-apiserver",
            Path.Combine(folder, $"{prefix}.log"),
            $"--etcd-servers={etcd}",
            $"--etcd-prefix=/{prefix}",
            $"--etcd-cafile={certificates.Authority}",
            $"--etcd-certfile={certificates.Certificate("client")}",
            $"--etcd-keyfile={certificates.Key("client")}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
            $"--secure-port={port}",
            $"--tls-cert-file={certificates.Certificate("member")}",
            $"--tls-private-key-file={certificates.Key("member")}",
            $"--token-auth-file={tokens}",
            "--authorization-mode=RBAC",
            "--service-account-issuer=https://kubernetes.default.svc",
            $"--service-account-key-file={certificates.Certificate("client")}",
            $"--service-account-signing-key-file={certificates.Key("client")}",
            "--service-cluster-ip-range=10.96.0.0/16",
            // A consistent list from the cache waits up to 100 ms for etcd's progress.
            "--watch-cache=false"
        );
        return new(process, port, await File.ReadAllTextAsync(certificates.Authority, Cancellation));
    }

    public Task ReadyAsync() => Eventually.TrueAsync("the API server is ready", TimeSpan.FromMinutes(3), async () =>
        {
            _process.AssertRuns();
            try
            {
                using var answer = await _http.GetAsync(new Uri(Url, "/readyz"), Cancellation);
                return answer.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        });

    /// <summary>Creates the product's client.</summary>
    public KubernetesClient Connect() => new(Access, TimeProvider.System, NullLogger.Instance);

    /// <returns>Null if there is no such object or kind.</returns>
    public Task<JsonNode?> GetAsync(string path) => SendAsync(HttpMethod.Get, path, null, null);

    public async Task<JsonNode> CreateAsync(string path, string yaml) =>
        await SendAsync(HttpMethod.Post, path, yaml, "application/yaml") ?? throw new InvalidOperationException($"{path} is not served");

    public async Task PatchAsync(string path, string json) =>
        Assert.NotNull(await SendAsync(HttpMethod.Patch, path, json, "application/merge-patch+json"));

    public async Task DeleteAsync(string path, string propagation) =>
        Assert.NotNull(await SendAsync(HttpMethod.Delete, $"{path}?propagationPolicy={propagation}", null, null));

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _process.DisposeAsync();
    }

    private async Task<JsonNode?> SendAsync(HttpMethod method, string path, string? body, string? type)
    {
        using var request = new HttpRequestMessage(method, new Uri(Url, path));
        if (body is not null)
            request.Content = new StringContent(body, new MediaTypeHeaderValue(type!));
        using var answer = await _http.SendAsync(request, Cancellation);
        var text = await answer.Content.ReadAsStringAsync(Cancellation);
        if (answer.StatusCode == HttpStatusCode.NotFound)
            return null;
        Assert.True(answer.IsSuccessStatusCode, $"{method} {path}: {text}");
        return JsonNode.Parse(text, documentOptions: new JsonDocumentOptions { MaxDepth = 1000 });
    }
}
