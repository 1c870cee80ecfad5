using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>Test steps in which a machine joins a cluster, and leaves it again by `cpctl reset`.</summary>
internal static class Leaving
{
    private const string Mark = "/root/before-joining";

    /// <summary>
    /// A command that finds the cluster's key files on the machine. It ignores older ones, which an earlier cluster may have left in the
    /// archive.
    /// </summary>
    private const string Keys =
        $"find /var/lib/cpctl -newer {Mark} \\( -name signers.json -o -name sealing.key -o -name 'sa.key' -o -path '*encryption*.yaml' \\)";

    public static async Task JoinAsync(Node machine, Node member, string endpoint)
    {
        await machine.BashAsync($"touch {Mark}");
        var line = JoinCommandLine.Parse((await member.CpctlAsync("token", "create")).EnsureSuccess().Output);
        (await machine.CpctlAsync("join", endpoint, "--token", line.Token, "--ca-cert-hash", line.AuthorityHash)).EnsureSuccess();
        await ControlPlaneHealth.IsWholeAsync([member, machine]);
    }

    /// <summary>
    /// Resets the machine, and asserts that the cluster works without it and that the machine keeps none of the cluster's keys.
    /// </summary>
    public static async Task ResetAsync(Node machine, Node member)
    {
        (await machine.CpctlAsync("reset", "--yes")).EnsureSuccess();
        await ControlPlaneHealth.IsWholeAsync([member]);
        Assert.DoesNotContain(await member.ListAsync("nodes"), node => (string?)node["metadata"]!["name"] == machine.Name);
        Assert.Contains("pki", await machine.BashAsync("find /var/lib/cpctl/archive -name '*pki*'"), StringComparison.Ordinal);
        Assert.Equal("", (await machine.BashAsync(Keys)).Trim());
    }
}
