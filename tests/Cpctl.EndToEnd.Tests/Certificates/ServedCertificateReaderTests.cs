using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>What `cpctl certs list` says of a certificate is what OpenSSL says of the file, and of the server that shows it.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class ServedCertificateReaderTests(SharedCluster cluster)
{
    private const string Pki = "/etc/kubernetes/pki/";

    [Fact]
    public async Task List_EveryNode_AgreesWithOpenSsl()
    {
        var items = await cluster.Nodes[0].CertificatesAsync();
        Assert.All(
            await Task.WhenAll(
                cluster.Nodes.Select(node => CompareAsync(node, [.. items.Where(item => (string?)item["node"] == node.Name)]))
            ),
            problem => Assert.Null(problem)
        );
    }

    /// <summary>
    /// Compares a node's certificates with the list. It uses a single script, because starting a process on a node is expensive.
    /// </summary>
    /// <returns>What differs; null when nothing does.</returns>
    private static async Task<string?> CompareAsync(Node node, IReadOnlyList<JsonNode> listed)
    {
        var files = listed.Where(item => ((string)item["path"]!).EndsWith(".crt", StringComparison.Ordinal)).ToArray();
        var servers = Servers(node).ToArray();
        string[] script =
        [
            .. files.Select(file => Fingerprint($"cat {file["path"]}")),
            .. servers.Select(server =>
                Fingerprint(
                    $"openssl s_client -connect {server.Connect} -cert {Pki}etcd/healthcheck-client.crt -key {Pki}etcd/healthcheck-client.key -CAfile {Pki}{server.Authority} -verify_return_error < /dev/null 2>/dev/null"
                )
            ),
            .. servers.Select(server =>
                $"{{ openssl verify -CAfile {Pki}{server.Authority} {Pki}{server.Name}.crt || openssl verify -CAfile {Pki}{server.Authority} /var/lib/kubelet/pki/{server.Name}.crt; }} > /dev/null 2>&1 || echo '{server.Name} does not verify'"
            ),
        ];
        string[] expected =
        [
            .. files.Select(file => (string)file["fingerprint"]!),
            .. servers.Select(server => (string)listed.Single(item => (string?)item["name"] == server.Name)["fingerprint"]!),
        ];

        Assert.NotEmpty(files);
        var shown = (await node.BashAsync(string.Join('\n', script))).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return shown.SequenceEqual(expected, StringComparer.Ordinal)
            ? null
            : $"{node.Name} shows {string.Join(", ", shown.Except(expected, StringComparer.Ordinal))}, cpctl lists {string.Join(", ", expected.Except(shown, StringComparer.Ordinal))}";
    }

    private static IEnumerable<(string Name, string Authority, string Connect)> Servers(Node node) =>
        [
            ("apiserver", "ca.crt", $"{node.Address}:6443"),
            ("kubelet", "ca.crt", $"{node.Address}:10250"),
            ("etcd/server", "etcd/ca.crt", $"{node.Address}:2379"),
            ("etcd/peer", "etcd/ca.crt", $"{node.Address}:2380"),
            ("agent", "ca.crt", $"{node.Address}:10292"),
        ];

    /// <summary>
    /// Builds a shell pipeline that prints a certificate's SHA-256 fingerprint as `cpctl certs list` does: hexadecimal without colons.
    /// </summary>
    private static string Fingerprint(string source) =>
        $"{source} | openssl x509 -noout -fingerprint -sha256 | cut -d= -f2 | tr -d : | tr A-F a-f";
}
