using System.Globalization;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>A node whose etcd has reached the smallest quota that is allowed.</summary>
internal static class FullNode
{
    public const int Quota = 64 * 1024 * 1024;

    /// <summary>A key pattern that gives a new key for each write, so that compaction frees nothing.</summary>
    public const string Needed = "/full/$i-$RANDOM";

    public static Task WithFullNodeAsync(this FreshNodes nodes, string name, string key, Func<Node, Task> checks) =>
        nodes.WithNodeAsync(name, async node =>
        {
            await nodes.WriteConfigurationAsync(node, change: file => file["spec"]!["etcd"]!["quotaBackendBytes"] = Quota);
            var bootstrap = await node.CpctlAsync("bootstrap", "--config", "/etc/cpctl/cluster.yaml");
            Assert.True(bootstrap.ExitCode == 0, bootstrap.Error);
            Assert.Contains("database space exceeded", await FillAsync(node, key), StringComparison.Ordinal);
            await checks(node);
        });

    public static Task WritesWorkAsync(Node node) =>
        Eventually.RetryAsync("writes to work again", TimeSpan.FromMinutes(3), () => node.EtcdctlAsync("put /full-after works"));

    /// <summary>
    /// Writes one megabyte at a time until etcd reports its quota exceeded, at most twice the quota. A key without $i creates only history.
    /// </summary>
    public static Task<string> FillAsync(Node node, string key) =>
        node.BashAsync(
            $$"""
            head -c 1000000 /dev/zero | tr '\0' v > /tmp/megabyte
            for i in $(seq 130); do
              ETCDCTL_API=3 etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/healthcheck-client.crt \
                --key /etc/kubernetes/pki/etcd/healthcheck-client.key put {{key}} < /tmp/megabyte 2>&1 | tee /tmp/answer
              if grep -q 'database space exceeded' /tmp/answer; then break; fi
            done
            """
        );

    /// <summary>
    /// Refills the database after each defragmentation, until it has been full for so long that the operator's lease has expired.
    /// </summary>
    public static Task StaysFullAsync(Node node) =>
        Eventually.HoldsAsync("the database to be full for so long that the operator's lease runs out", TimeSpan.FromMinutes(6), async () =>
        {
            if (!(await node.BashAsync("cpctl etcd alarms || true")).Contains("NoSpace", StringComparison.Ordinal))
                await FillAsync(node, Needed);
            var renewed = DateTimeOffset.Parse(
                await node.KubectlAsync("get lease -n cpctl-system operator -o jsonpath={.spec.renewTime}"),
                CultureInfo.InvariantCulture
            );
            return TimeProvider.System.GetUtcNow() - renewed > TimeSpan.FromMinutes(1) ? null : $"it was renewed at {renewed:HH:mm:ss}";
        });
}
