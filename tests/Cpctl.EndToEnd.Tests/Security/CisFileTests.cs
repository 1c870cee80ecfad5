namespace Cpctl.EndToEnd.Tests.Security;

/// <summary>
/// Every running node passes the file checks of the CIS Kubernetes Benchmark that docs/security.md lists as passed. Unit tests cover the
/// rendered configuration.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class CisFileTests(SharedCluster cluster)
{
    /// <summary>For each group of CIS items: a command that finds the files, and the permission bits that they must not have.</summary>
    private static readonly (string Items, string Find, string Forbidden)[] Checks =
    [
        ("1.1.1 to 1.1.8", "find /etc/kubernetes/manifests -type f ! -name '.*'", "0177"),
        ("1.1.11", "find /var/lib/etcd -maxdepth 0", "0077"),
        ("1.1.13 to 1.1.18, 4.1.5, 4.1.6", "find /etc/kubernetes -maxdepth 1 -type f -name '*.conf'", "0177"),
        ("1.1.19", "find /etc/kubernetes/pki ! -type l", "0022"),
        ("1.1.20, 4.1.7, 4.1.8", "find /etc/kubernetes/pki -type f -name '*.crt'", "0133"),
        ("1.1.21", "find /etc/kubernetes/pki -type f -name '*.key'", "0177"),
        ("4.1.2", "find /lib/systemd/system/kubelet.service /etc/systemd/system/kubelet.service.d -type f", "0022"),
        ("4.1.9, 4.1.10", "find /var/lib/kubelet/config.yaml", "0177"),
    ];

    [Fact]
    public async Task Files_OfARunningNode_AreAsTheBenchmarkAsks()
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        foreach (var node in cluster.Nodes)
        {
            foreach (var (items, find, forbidden) in Checks)
            {
                Assert.True(await node.BashAsync(find) != "", $"{items}: {node.Name} has no such file: {find}");
                Assert.Equal(
                    $"{items}: ",
                    $"{items}: {await node.BashAsync($@"{find} \( -perm /{forbidden} -o ! -user root -o ! -group root \) -ls")}"
                );
            }
        }
    }
}
