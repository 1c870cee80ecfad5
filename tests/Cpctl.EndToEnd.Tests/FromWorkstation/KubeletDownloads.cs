using System.Security.Cryptography;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.NodeLocal.Images;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>The stand-in for dl.k8s.io: a server on this machine with the kubelets of some releases and their checksums.</summary>
internal sealed class KubeletDownloads : IAsyncDisposable
{
    private const string Name = "dl.k8s.io";

    private readonly string _address;
    private readonly HttpsServer _server;

    /// <param name="address">An address of this machine that hosts can reach.</param>
    public KubeletDownloads(string address, IEnumerable<KubernetesRelease> releases)
    {
        _address = address;
        _server = new HttpsServer(address, 443, Name);
        foreach (var release in releases)
        {
            var path = $"/release/{release.Version}/bin/linux/{MachineArchitecture.Host.Name}/kubelet";
            var kubelet = release.Binary("kubelet");
            using var content = File.OpenRead(kubelet);
            var checksum = Convert.ToHexStringLower(SHA256.HashData(content));
            _server.Web.MapGet(path, () => Results.File(kubelet));
            _server.Web.MapGet($"{path}.sha256", () => checksum);
        }
    }

    /// <summary>Starts the server, and makes the hosts resolve its name and trust its certificate.</summary>
    public async Task StartAsync(IEnumerable<Node> hosts)
    {
        await _server.Web.StartAsync(TestContext.Current.CancellationToken);
        foreach (var host in hosts)
        {
            // The first file keeps the authority in the second, if a package runs update-ca-certificates.
            await host.BashAsync(
                $"""
                echo '{_address} {Name}' >> /etc/hosts
                echo '{_server.AuthorityPem}' | tee /usr/local/share/ca-certificates/downloads.crt >> /etc/ssl/certs/ca-certificates.crt
                """
            );
        }
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
