using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Agent.Scraping;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Metrics;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Cpctl.TestSupport;
using Microsoft.AspNetCore.Http.Features;

namespace Cpctl.Agent.Tests.Scraping;

/// <summary>A client as Prometheus is one, over real TLS.</summary>
[Trait("Category", "Unit")]
public sealed class ScrapeConnectionTests : IDisposable
{
    private const string Request = "GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly CertifiedNode _node = new();
    private readonly SimulatedReviews _reviews = new();
    private readonly ScrapeHandler _sut;

    public ScrapeConnectionTests() => _sut = new ScrapeHandler(_node.Paths, _reviews, () => "cpctl_agent_info 1\n", TimeProvider.System);

    public void Dispose()
    {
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

    [Theory]
    [InlineData("GET metrics HTTP/1.1", 1, 405)]
    [InlineData("GET /metrics HTTP/1.1\r\nAccept: a\rb", 1, 400)]
    [InlineData("GET /metrics HTTP/1.1", 15_000, 401)]
    [InlineData("GET /metrics HTTP/1.1", 17_000, 431)]
    public async Task Serve_MalformedOrLongRequest_IsRefused(string start, int tokenLength, int status)
    {
        await using var port = new ServedPort(_node, _sut.ProcessRequestAsync);

        using var answer = await port.SendAsync($"{start}\r\nHost: a\r\nAuthorization: Basic {new string('a', tokenLength)}\r\n\r\n");

        Assert.StartsWith($"HTTP/1.1 {status} ", await answer.ReadLineAsync(Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Serve_TwoRequests_AnswersOneAndCloses()
    {
        await using var port = new ServedPort(_node, _sut.ProcessRequestAsync);

        using var answer = await port.SendAsync(Request + Request);

        Assert.Single((await answer.ReadToEndAsync(Cancellation)).Split("\r\n"), line => line == "Connection: close");
    }

    [Fact]
    public async Task Serve_ClientStaysSilent_IsDisconnected()
    {
        // An answer that keeps the connection open shows that the handshake is over, and that Kestrel waits for a request.
        await using var port = new ServedPort(_node, _ => Task.CompletedTask);
        using var answer = await port.SendAsync(Request);
        Assert.Equal("HTTP/1.1 200 OK", await answer.ReadLineAsync(Cancellation));

        port.Time.Advance(TimeSpan.FromSeconds(3));

        var error = await Record.ExceptionAsync(() => answer.ReadToEndAsync(Cancellation).WaitAsync(Patience, Cancellation));
        Assert.True(error is null or IOException, error?.ToString());
    }

    [Fact]
    public async Task Serve_ClientLeavesDuringALongAnswer_CancelsTheAnswer()
    {
        var writing = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var port = new ServedPort(_node, context =>
        {
            writing.SetResult(WriteEndlesslyAsync(context));
            return writing.Task.Unwrap();
        });

        using (var answer = await port.SendAsync(Request))
            Assert.Equal("HTTP/1.1 200 OK", await answer.ReadLineAsync(Cancellation));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing.Task.Unwrap().WaitAsync(Patience, Cancellation));
    }

    private static async Task WriteEndlesslyAsync(IFeatureCollection context)
    {
        var closed = context.GetRequiredFeature<ScrapeConnection>().ConnectionClosed;
        while (true)
            await context.GetRequiredFeature<IHttpResponseBodyFeature>().Stream.WriteAsync(new byte[4096], closed);
    }

    private static X509Certificate2 Client(SignerSet signers)
    {
        var (certificate, key) = ShortLivedClientCert.Sign(
            signers.Cluster.Active,
            CaKind.Cluster,
            SimulatedReviews.Reader,
            "monitoring",
            ShortLivedClientCert.Usual,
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
        ConnectionPermit? place = null;
        await using var port = new ServedPort(_node, context =>
        {
            place = context.GetRequiredFeature<ScrapeConnection>().Place;
            return _sut.ProcessRequestAsync(context);
        });
        var address = await port.StartAsync(_sut.Tls);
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
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://{address}{path}");
        request.Headers.Host = TestSpecs.Node.Name;
        if (token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var answer = await http.SendAsync(request, Cancellation);
        return (
            answer.StatusCode,
            answer.Content.Headers.ContentType?.ToString(),
            await answer.Content.ReadAsStringAsync(Cancellation),
            place!.IsAuthorized
        );
    }
}
