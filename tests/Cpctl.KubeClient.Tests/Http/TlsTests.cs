using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Tests.Testing;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;
using Cpctl.KubeClient.Tests.Testing;

namespace Cpctl.KubeClient.Tests.Http;

[Trait("Category", "Unit")]
public sealed class TlsTests : IDisposable
{
    private readonly TestCertificates _authority = new();
    private readonly TempDirectory _directory = new();
    private readonly StepTime _time = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Connect_CertificateForAnotherName_IsRefused()
    {
        await using var server = Serve(_authority.Server("other.example.org", IPAddress.Parse("10.0.0.1")));
        using var sut = TestClient.Of(AccessTo(server));

        await Assert.ThrowsAsync<KubernetesTransportException>(() => sut.GetRawAsync("/readyz", Eventually.Within));
    }

    [Fact]
    public async Task Connect_ExpectedNameGiven_IsCheckedInstead()
    {
        await using var server = Serve(_authority.Server("other.example.org", null));
        var access = AccessTo(server);
        using var right = TestClient.Of(access with { TlsServerName = "other.example.org" });
        using var wrong = TestClient.Of(access with { TlsServerName = "another.example.org" });

        Assert.Equal("ok", await right.GetRawAsync("/readyz", Eventually.Within));
        await Assert.ThrowsAsync<KubernetesTransportException>(() => wrong.GetRawAsync("/readyz", Eventually.Within));
    }

    [Fact]
    public async Task Connect_CertificateOfAnotherAuthority_IsRefused()
    {
        await using var server = Serve(new TestCertificates().Server(null, IPAddress.Loopback));
        using var sut = TestClient.Of(AccessTo(server));

        var refused = await Assert.ThrowsAsync<KubernetesTransportException>(() => sut.GetRawAsync("/readyz", Eventually.Within));

        Assert.Contains("certificate is invalid: RemoteCertificateChainErrors", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connect_SeveralTrustedAuthoritiesOfOneName_AnyWorks()
    {
        await using var server = Serve(_authority.Server(null, IPAddress.Loopback));
        var authorities = new TestCertificates().AuthorityPem + "\n" + _authority.AuthorityPem;
        using var sut = TestClient.Of(AccessTo(server) with { AuthorityPem = authorities });

        Assert.Equal("ok", await sut.GetRawAsync("/readyz", Eventually.Within));
    }

    [Fact]
    public async Task Connect_WithClientCertificate_PresentsIt()
    {
        await using var server = Serve(_authority.Server(null, IPAddress.Loopback));
        var (certificate, key) = _authority.Client("agent");
        using var sut = TestClient.Of(AccessTo(server) with { ClientCertificatePem = certificate, ClientKeyPem = key });

        await sut.GetRawAsync("/readyz", Eventually.Within);

        Assert.Equal("CN=agent", Assert.Single(Shown(server)));
    }

    [Theory]
    [InlineData("no certificate at all", false)]
    [InlineData(null, true)]
    public async Task Connect_UnusableCredentials_AreBadInput(string? certificate, bool foreignKey)
    {
        var (own, key) = _authority.Client("agent");
        var access = new ClusterConnectionConfig
        {
            Endpoints = [new Uri("https://127.0.0.1:1")],
            AuthorityPem = _authority.AuthorityPem,
            ClientCertificatePem = certificate ?? own,
            ClientKeyPem = foreignKey ? _authority.Client("other").KeyPem : key,
        };
        using var sut = TestClient.Of(access);

        var error = await Assert.ThrowsAsync<CpctlException>(() => sut.GetRawAsync("/readyz", Eventually.Within));

        Assert.Equal(ExitCode.BadInput, error.Code);
    }

    [Fact]
    public async Task ClientCertificateFiles_Replaced_TheNewOneIsUsed()
    {
        await using var server = Serve(_authority.Server(null, IPAddress.Loopback));
        using var sut = FromFiles(server, "first");
        await sut.GetRawAsync("/readyz", Eventually.Within);
        await sut.GetRawAsync("/readyz", Eventually.Within);

        WriteIdentity("second-and-longer");
        _time.Jump(TimeSpan.FromSeconds(2));
        await sut.GetRawAsync("/readyz", Eventually.Within);

        Assert.Equal(["CN=first", "CN=second-and-longer"], Shown(server));
    }

    [Fact]
    public async Task ClientCertificateFiles_HalfReplaced_AreANoticeAndTheOldOneIsUsedUntilTheyFit()
    {
        await using var server = Serve(_authority.Server(null, IPAddress.Loopback));
        var failures = FailureTracker.Current = new FailureTracker(_time);
        using var sut = FromFiles(server, "first");
        await sut.GetRawAsync("/readyz", Eventually.Within);
        var (certificate, key) = _authority.Client("second");

        _directory.Write("client.crt", certificate);
        for (var request = 0; request < 5; request++)
        {
            _time.Jump(TimeSpan.FromSeconds(10));
            await sut.GetRawAsync("/readyz", Eventually.Within);
        }

        Assert.True(Assert.Single(failures.Lasting).IsNotice);

        _directory.Write("client.key", key);
        _time.Jump(TimeSpan.FromSeconds(2));
        await sut.GetRawAsync("/readyz", Eventually.Within);

        Assert.Equal(["CN=first", "CN=second"], Shown(server));
    }

    [Fact]
    public async Task Refused_WithRenewedFiles_TriesOnceMoreAtOnce()
    {
        var tokens = new List<string>();
        await using var server = FakeHttpServer.WithTls(exchange =>
        {
            tokens.Add(exchange.Headers["Authorization"]);
            return tokens.Count == 1 ? exchange.FailAsync(401, "Unauthorized", "expired") : exchange.RespondAsync(200, "ok");
        });
        _directory.Write("token", "old\n");
        var config = _directory.Write("config", TestClient.Kubeconfig(server.Address.AbsoluteUri, "{tokenFile: token}"));
        var access = ClusterConnectionConfig.FromKubeconfig(config);
        _directory.Write("token", "new\n");
        using var sut = TestClient.Of(access);

        Assert.Equal("ok", await sut.GetRawAsync("/readyz", Eventually.Within));
        Assert.Equal(["Bearer old", "Bearer new"], tokens);
    }

    /// <summary>
    /// Returns the distinct client certificate subjects that the server saw, in order. A client may open a second connection when it falls
    /// back from HTTP/2.
    /// </summary>
    private static IEnumerable<string> Shown(FakeHttpServer server) => server.ClientSubjects.Distinct();

    private static FakeHttpServer Serve(System.Security.Cryptography.X509Certificates.X509Certificate2 certificate) =>
        new(exchange => exchange.RespondAsync(200, "ok"), certificate);

    private ClusterConnectionConfig AccessTo(FakeHttpServer server) =>
        new() { Endpoints = [server.Address], AuthorityPem = _authority.AuthorityPem };

    private void WriteIdentity(string name)
    {
        var (certificate, key) = _authority.Client(name);
        _directory.Write("client.crt", certificate);
        _directory.Write("client.key", key);
    }

    /// <summary>Creates a client whose kubeconfig names its certificate files.</summary>
    private KubernetesClient FromFiles(FakeHttpServer server, string identity)
    {
        WriteIdentity(identity);
        _directory.Write("ca.crt", _authority.AuthorityPem);
        var config = _directory.Write(
            "config",
            $$"""
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u} }]
            clusters: [{name: c, cluster: {server: '{{server.Address}}', certificate-authority: ca.crt} }]
            users: [{name: u, user: {client-certificate: client.crt, client-key: client.key} }]
            """
        );
        return TestClient.Of(ClusterConnectionConfig.FromKubeconfig(config), _time);
    }
}
