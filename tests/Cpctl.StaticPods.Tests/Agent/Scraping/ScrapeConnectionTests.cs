using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Agent.Scraping;
using Cpctl.Api.Kubernetes.Access;
using Cpctl.Api.Kubernetes.Metrics;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Tests.Agent.Simulated;
using Cpctl.StaticPods.Tests.Rendering;

namespace Cpctl.StaticPods.Tests.Agent.Scraping;

/// <summary>A client as Prometheus is one, over real TLS.</summary>
[Trait("Category", "Unit")]
public sealed class ScrapeConnectionTests : IDisposable
{
    private readonly CertifiedNode _node = new();
    private readonly SimulatedReviews _reviews = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ScrapeConnection _sut;

    public ScrapeConnectionTests()
    {
        _sut = new ScrapeConnection(_node.Paths, _reviews, () => "cpctl_agent_info 1\n", TimeProvider.System);
        _listener.Start();
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _listener.Dispose();
        _sut.Dispose();
        _node.Dispose();
    }

    [Theory]
    [InlineData("/metrics", "good", HttpStatusCode.OK)]
    [InlineData("/metrics?a=b", "good", HttpStatusCode.OK)]
    [InlineData("/metrics/other", "good", HttpStatusCode.NotFound)]
    [InlineData("/metrics", null, HttpStatusCode.Unauthorized)]
    [InlineData("/metrics/etcd", "other", HttpStatusCode.Forbidden)]
    public async Task Serve_ByPathAndToken(string path, string? token, HttpStatusCode expected)
    {
        var (status, type, text, isAllowed) = await GetAsync(path, token);

        Assert.Equal(expected, status);
        Assert.Equal(token == "good", isAllowed);
        Assert.Equal(expected == HttpStatusCode.OK, text == "cpctl_agent_info 1\n");
        Assert.Equal(expected == HttpStatusCode.OK, type == MetricExporter.ContentType);
    }

    [Fact]
    public async Task Serve_CertificateOfTheCluster_NamesUserAndGroups()
    {
        using var certificate = Client(_node.Signers);

        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/metrics", token: null, certificate)).Status);
        Assert.Equal(SimulatedReviews.Reader, _reviews.Asked!.Username);
        Assert.Equal(["monitoring", "system:authenticated"], _reviews.Asked.Groups);
    }

    [Fact]
    public async Task Serve_CertificateThatNobodyVouchesFor_CountsAsNone()
    {
        using var other = new CertifiedNode();
        using var certificate = Client(other.Signers);

        Assert.Equal(HttpStatusCode.Unauthorized, (await GetAsync("/metrics", token: null, certificate)).Status);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/metrics", "good", certificate)).Status);
    }

    [Fact]
    public async Task Serve_CertificateWasRenewed_ShowsTheNewOne()
    {
        string? shown = null;
        await GetAsync("/metrics", "good", seen: serial => shown = serial);
        var before = shown;

        _node.Renew("agent");
        await GetAsync("/metrics", "good", seen: serial => shown = serial);

        Assert.NotNull(before);
        Assert.NotEqual(before, shown);
    }

    private static X509Certificate2 Client(SignerSet signers)
    {
        var (certificate, key) = ShortLivedClient.Sign(
            signers.Cluster.Active,
            AuthorityKind.Cluster,
            SimulatedReviews.Reader,
            "monitoring",
            ShortLivedClient.Usual,
            TimeProvider.System
        );
        return X509Certificate2.CreateFromPem(certificate, key);
    }

    private async Task<(HttpStatusCode Status, string? Type, string Text, bool IsAllowed)> GetAsync(
        string path,
        string? token,
        X509Certificate2? certificate = null,
        Action<string>? seen = null
    )
    {
        var serving = ServeOneAsync();
        var options = TrustAnchors.FromPem(_node.Signers.Cluster.Bundle).ClientOptions();
        var judge = options.RemoteCertificateValidationCallback!;
        options.RemoteCertificateValidationCallback = (sender, shown, chain, errors) =>
        {
            seen?.Invoke(shown!.GetSerialNumberString());
            return judge(sender, shown, chain, errors);
        };
        if (certificate is not null)
            options.ClientCertificateContext = SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = options });
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://{_listener.LocalEndpoint}{path}");
        request.Headers.Host = TestSpecs.Node.Name;
        if (token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var answer = await http.SendAsync(request, Cancellation);
        return (
            answer.StatusCode,
            answer.Content.Headers.ContentType?.ToString(),
            await answer.Content.ReadAsStringAsync(Cancellation),
            await serving
        );
    }

    private async Task<bool> ServeOneAsync()
    {
        var isLetIn = false;
        using var socket = await _listener.AcceptSocketAsync(Cancellation);
        await _sut.ServeAsync(socket, () => isLetIn = true, Cancellation);
        return isLetIn;
    }
}
