using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests;

/// <summary>
/// Saves a node's logs, journals, manifests and member list for diagnosing a test. They go to TEST/NODE in the folder CPCTL_TEST_EVIDENCE,
/// by default artifacts/test/nodes.
/// </summary>
internal static class Evidence
{
    private static string Root =>
        Environment.GetEnvironmentVariable("CPCTL_TEST_EVIDENCE") is { Length: > 0 } given
            ? given
            : Path.Combine(TestFolders.Checkout, "artifacts", "test", "nodes");

    public static Task KeepAsync(Node node) => KeepAsync(node, TestContext.Current.TestMethod?.MethodName ?? "unknown");

    public static async Task KeepAsync(Node node, string test)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Root, test, node.Name)).FullName;

        // Not in /tmp, which systemd empties while a node boots.
        var gathered = await node.ExecAsync([
            "bash",
            "-c",
            """
            mkdir -p /var/tmp/evidence; cd /var/tmp/evidence
            cp -r /var/lib/cpctl/journal /etc/kubernetes/manifests /var/log/tests . 2>/dev/null
            cp -rL /var/log/pods . 2>/dev/null; cp /var/lib/cpctl/agent-state.json /var/lib/cpctl/etcd/membership.json . 2>/dev/null
            { ip address; ip route; iptables-save; } > network 2>&1; cp /var/log/firewalld . 2>/dev/null
            journalctl --output=short-iso --quiet --unit 'cpctl*' --unit docker --unit firewalld > services.log 2>&1
            ctr -n k8s.io containers ls > containers; ss -ltn > ports; nft list ruleset > nft 2>/dev/null; true
            """,
        ]);
        if (gathered.ExitCode != 0)
            return;

        // Docker would copy into an existing folder, where an earlier run's files would hide the new ones.
        var evidence = Path.Combine(folder, "evidence");
        if (Directory.Exists(evidence))
            Directory.Delete(evidence, recursive: true);
        await node.CopyOutAsync("/var/tmp/evidence", evidence);
        foreach (var service in NodeServices.Logged)
            await File.WriteAllTextAsync(Path.Combine(evidence, service + ".log"), await node.Services.JournalAsync(service));
    }
}
