using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Recovery.Tests.Destinations.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace Cpctl.EndToEnd.Tests;

/// <summary>A web server on this machine, with a certificate from an authority of its own.</summary>
internal sealed class HttpsServer : IAsyncDisposable
{
    private readonly TestAuthority _authority;
    private readonly X509Certificate2 _certificate;

    /// <param name="name">The name in the certificate; the address when null.</param>
    public HttpsServer(string address, int port = 0, string? name = null)
    {
        _authority = new TestAuthority(name ?? address);
        _certificate = X509Certificate2.CreateFromPemFile(_authority.Certificate, _authority.Key);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Parse(address), port, listen => listen.UseHttps(_certificate)));
        Web = builder.Build();
    }

    public WebApplication Web { get; }

    public string AuthorityPem => _authority.Pem;

    public async ValueTask DisposeAsync()
    {
        await Web.DisposeAsync();
        _certificate.Dispose();
        _authority.Dispose();
    }
}
