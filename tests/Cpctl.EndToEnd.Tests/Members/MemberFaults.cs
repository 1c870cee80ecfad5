using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>Injects faults into one node's etcd member.</summary>
internal static class MemberFaults
{
    /// <summary>Stops the node, changes its etcd data, and starts it.</summary>
    /// <param name="node">The node.</param>
    /// <param name="script">bash, in the data directory as this machine sees it.</param>
    public static async Task DamageAsync(Node node, string script)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await node.StopAsync(cancellationToken);
        (
            await new Command("bash", "-c", "cd \"$1\" && set -e && " + script, "damage", Path.Combine(node.Disks.Folder, "etcd")).RunAsync(
                cancellationToken
            )
        ).EnsureSuccess();
        await node.StartAsync(cancellationToken);
    }

    /// <summary>Cuts the node off from others, in both directions, for a time. Returns when it is over.</summary>
    public static Task CutOffAsync(Node node, IEnumerable<Node> others, int seconds)
    {
        var addresses = string.Join(", ", others.Select(other => other.Address));
        return node.BashAsync(
            $$"""
            nft -f - <<END
            table inet cut {
              chain in { type filter hook input priority -300; ip saddr { {{addresses}} } drop; }
              chain out { type filter hook output priority -300; ip daddr { {{addresses}} } drop; }
            }
            END
            trap 'nft delete table inet cut' EXIT
            sleep {{seconds}}
            """
        );
    }

    /// <summary>Stops etcd's process in the middle of what it does, and lets it go on after a time.</summary>
    public static Task FreezeAsync(Node node, int seconds) =>
        node.BashAsync($"pkill -STOP -x etcd; trap 'pkill -CONT -x etcd' EXIT; sleep {seconds}");

    /// <summary>Lists the archives into which the node's agent has moved data.</summary>
    public static async Task<IReadOnlyList<string>> ArchivedAsync(Node node) =>
        (await node.BashAsync("ls /var/lib/cpctl/archive /var/lib/etcd/archive 2>/dev/null | grep Z- || true")).Split(
            '\n',
            StringSplitOptions.RemoveEmptyEntries
        );
}
