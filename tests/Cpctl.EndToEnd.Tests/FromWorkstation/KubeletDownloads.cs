using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.NodeLocal.Images;
using Cpctl.Recovery.Tests.Destinations.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>The stand-in for dl.k8s.io: a server on this machine with the kubelets of some releases and their checksums.</summary>
internal sealed class KubeletDownloads : IAsyncDisposable
{
    private const string Name = "dl.k8s.io";

    private readonly TestAuthority _authority = new(Name);
    private readonly string _address;
    private readonly X509Certificate2 _certificate;
    private readonly WebApplication _web;

    /// <param name="address">An address of this machine that hosts can reach.</param>
    public KubeletDownloads(string address, IEnumerable<KubernetesRelease> releases)
    {
        _address = address;
        _certificate = X509Certificate2.CreateFromPemFile(_authority.Certificate, _authority.Key);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Parse(address), 443, port => port.UseHttps(_certificate)));
        _web = builder.Build();
        foreach (var release in releases)
        {
            var path = $"/release/{release.Version}/bin/linux/{MachineArchitecture.Host.Name}/kubelet";
            var kubelet = release.Binary("kubelet");
            using var content = File.OpenRead(kubelet);
            var checksum = Convert.ToHexStringLower(SHA256.HashData(content));
            _web.MapGet(path, () => Results.File(kubelet));
            _web.MapGet($"{path}.sha256", () => checksum);
        }
    }

    /// <summary>Starts the server, and makes the hosts resolve its name and trust its certificate.</summary>
    public async Task StartAsync(IEnumerable<Node> hosts)
    {
        await _web.StartAsync(TestContext.Current.CancellationToken);
        foreach (var host in hosts)
        {
            // The first file keeps the authority in the second, if a package runs update-ca-certificates.
            await host.BashAsync(
                $"""
                echo '{_address} {Name}' >> /etc/hosts
                echo '{_authority.Pem}' | tee /usr/local/share/ca-certificates/downloads.crt >> /etc/ssl/certs/ca-certificates.crt
                """
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _web.DisposeAsync();
        _certificate.Dispose();
        _authority.Dispose();
    }
}
