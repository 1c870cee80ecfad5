using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>Damages one node's etcd data, and asserts that the member rejoins the cluster.</summary>
internal static class DataDamage
{
    /// <summary>A script that flips one bit in the middle of etcd's newest write-ahead log.</summary>
    public const string FlippedBit = """
        w=$(ls member/wal/*.wal | tail -1); at=$(($(tr -d '\0' < $w | wc -c) / 2))
        byte=$(od -An -tu1 -j $at -N 1 $w | tr -d ' '); printf "\\x$(printf %02x $((byte ^ 16)))" | dd of=$w bs=1 seek=$at conv=notrunc status=none
        """;

    /// <param name="nodes">The control-plane nodes. The second one is damaged.</param>
    /// <param name="archive">The name of what the node must archive.</param>
    public static async Task RejoinsAsync(IReadOnlyList<Node> nodes, string damage, string archive = "etcd")
    {
        var node = nodes[1];
        await ControlPlaneHealth.IsWholeAsync(nodes);
        var before = (await Members.ItemsAsync(nodes[0])).Single(item => (string?)item["name"] == node.Name);
        var archived = await MemberFaults.ArchivedAsync(node);

        await MemberFaults.DamageAsync(node, damage);

        await Eventually.HoldsAsync("a new member of the same node", TimeSpan.FromMinutes(4), async () =>
            (await Members.ItemsAsync(nodes[0])).Any(item => (string?)item["id"] == (string?)before["id"])
                ? "the old member is still there"
                : null
        );
        await ControlPlaneHealth.IsWholeAsync(nodes);
        var added = (await MemberFaults.ArchivedAsync(node)).Except(archived, StringComparer.Ordinal);
        Assert.Contains(added, name => name.EndsWith($"-{archive}", StringComparison.Ordinal));
    }
}
