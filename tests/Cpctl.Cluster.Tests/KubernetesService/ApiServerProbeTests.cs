using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cpctl.Api.Tests.Testing;
using Cpctl.Cluster.KubernetesService;

namespace Cpctl.Cluster.Tests.KubernetesService;

[Trait("Category", "Unit")]
public sealed class ApiServerProbeTests : IDisposable
{
    private readonly DirectoryInfo _folder = TemporaryFolder.Create();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public void Dispose()
    {
        _listener.Dispose();
        _folder.Delete(recursive: true);
    }

    /// <param name="name">In the server's certificate, besides its address.</param>
    /// <param name="connections">The status codes that each connection answers with, one after the other.</param>
    /// <param name="expected">The results of as many probes.</param>
    [Theory]
    [InlineData("kubernetes.default.svc", "200 200 200", "+++")]
    [InlineData("kubernetes.default.svc", "200 500,200", "++")] // one server drains, and its successor is ready
    [InlineData("kubernetes.default.svc", "200 500,500", "+-")]
    [InlineData("a-kubelet", "200,200", "-")]
    public async Task IsReady_KeepsItsConnection_AndOnlyANewOneSaysNo(string name, string connections, string expected)
    {
        var issuer = new TestCertificates();
        using var certificate = issuer.Server(name, IPAddress.Loopback);
        var authority = Path.Combine(_folder.FullName, "ca.crt");
        await File.WriteAllTextAsync(authority, issuer.AuthorityPem, Cancellation);
        using var probe = new ApiServerProbe(authority, TimeSpan.FromMinutes(1));
        _listener.Start();
        var serving = ServeAsync(certificate, connections.Split(','));

        foreach (var result in expected)
            Assert.Equal(result == '+', await probe.IsReadyAsync(new Uri($"https://{_listener.LocalEndpoint}"), Cancellation));

        await serving.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    private async Task ServeAsync(X509Certificate2 certificate, string[] connections)
    {
        foreach (var codes in connections)
        {
            using var client = await _listener.AcceptTcpClientAsync(Cancellation);

            // A client that refuses the certificate ends the connection.
            await AnswerAsync(client, certificate, codes.Split(' ')).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task AnswerAsync(TcpClient client, X509Certificate2 certificate, string[] codes)
    {
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(certificate);
        foreach (var code in codes)
        {
            _ = await tls.ReadAtLeastAsync(new byte[1024], 1, cancellationToken: Cancellation);
            await tls.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {code} -\r\nContent-Length: 0\r\n\r\n"), Cancellation);
        }
    }
}
