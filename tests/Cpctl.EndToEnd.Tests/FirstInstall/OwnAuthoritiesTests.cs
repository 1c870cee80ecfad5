using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Certificates;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>
/// Nodes install and join with intermediate CAs that the cluster's owner made with OpenSSL, as they do with CAs that cpctl generates.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class OwnAuthoritiesTests(FreshNodes nodes)
{
    private const string Folder = "/root/authorities";
    private const string Bootstrap = "cpctl bootstrap --config /etc/cpctl/cluster.yaml --pki " + Folder;
    private const int WatchTerminationSince = 27;

    [Fact]
    public Task Bootstrap_OwnAuthorities_SignEverything() => nodes.WithNodesAsync(["own1", "own2"], async both =>
        {
            var (first, second) = (both[0], both[1]);
            // An earlier test may have left a load balancer, which joining nodes then use.
            var endpoint = await nodes.Installer.EndpointAsync(first, TestContext.Current.CancellationToken);
            await nodes.WriteConfigurationAsync(first, endpoint, file =>
            {
                if (nodes.Toolchain.Kubernetes.Minor >= WatchTerminationSince)
                    UpgradeSteps.SetShortDrains(file["spec"]!);
            });
            await MakeAsync(first);
            var refused = await first.BashAsync(
                $"cd {Folder} && cp ca.crt whole && openssl x509 -in whole -out ca.crt && chmod 644 etcd/ca.key; {Bootstrap} 2>&1; echo exit $?; ls /var/lib/cpctl/signers 2>&1; mv whole ca.crt && chmod 600 etcd/ca.key"
            );
            Assert.Contains("chmod 600", refused, StringComparison.Ordinal);
            Assert.Contains("is signed by CN=Example root, O=Example, which is not in the file", refused, StringComparison.Ordinal);
            Assert.Contains("exit 2", refused, StringComparison.Ordinal);
            Assert.Contains("cannot access '/var/lib/cpctl/signers'", refused, StringComparison.Ordinal);

            await first.BashAsync(Bootstrap);
            await nodes.Installer.JoinAsync(first, [second], cancellationToken: TestContext.Current.CancellationToken);

            await ControlPlaneHealth.IsWholeAsync([first, second]);
            foreach (var node in new[] { first, second })
            {
                await node.WriteFileAsync(OwnPki.Root, await first.BashAsync($"cat {OwnPki.Root}"), TestContext.Current.CancellationToken);
                await OwnPki.WhoTrustsTheRootAloneIsServedAsync(node, ["6443", "2379", "2380", "10250"]);
            }

            await OwnPki.OthersOfTheRootAreStrangersAsync(first);
            await FrontProxyIsRotatedAsync(first, second);
            Assert.Contains("CN=Example cluster", (await first.CpctlAsync("certs", "list")).Output, StringComparison.Ordinal);
        });

    /// <summary>Rotates the front proxy's CA from the one that cpctl generated to one that the user provides.</summary>
    private static async Task FrontProxyIsRotatedAsync(Node first, Node second)
    {
        await OwnPki.IntermediateAsync(first, "/root/next/front-proxy-ca", "front proxy");
        var other = await first.CpctlAsync("certs", "rotate", "front-proxy", "--pki", "/root/next/etcd");
        other.FailsWith(2, "/root/next/etcd: front-proxy-ca.crt does not exist");

        var told = (await first.CpctlAsync("certs", "rotate", "front-proxy", "--pki", "/root/next")).EnsureSuccess();

        Log.Progress.Say($"front-proxy: {told.Error.Trim()}");
        var next = (await first.FingerprintsAsync("/root/next/front-proxy-ca.crt"))[0];
        foreach (var node in new[] { first, second })
            Assert.Equal([next], await node.FingerprintsAsync("/etc/kubernetes/pki/front-proxy-ca.crt"));
        Assert.DoesNotContain("brought-authority", await first.KubectlAsync("get secrets -n cpctl-system"), StringComparison.Ordinal);
        var again = await first.CpctlAsync("certs", "rotate", "front-proxy", "--pki", "/root/next");
        again.FailsWith(3, " already");
    }

    /// <summary>
    /// Creates the user's CAs: RSA for the cluster, and ECDSA below a further intermediate for etcd. cpctl generates the front proxy's CA.
    /// </summary>
    private static async Task MakeAsync(Node node)
    {
        await OwnPki.MakeRootAsync(node);
        await OwnPki.IntermediateAsync(node, $"{Folder}/ca", "cluster", algorithm: "rsa:2048");
        await OwnPki.IntermediateAsync(node, "/root/own/policy", "policy", length: 1);
        await OwnPki.IntermediateAsync(
            node,
            $"{Folder}/etcd/ca",
            "etcd",
            algorithm: "ec -pkeyopt ec_paramgen_curve:P-384",
            issuer: "/root/own/policy"
        );
    }
}
