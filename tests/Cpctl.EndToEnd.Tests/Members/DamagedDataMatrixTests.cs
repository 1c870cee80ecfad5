namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>An etcd member detects damaged data and rejoins, for each kind of damage that the lifecycle test does not cover.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class DamagedDataMatrixTests(SharedCluster cluster)
{
    /// <summary>An empty directory leaves nothing to archive but the member's identity.</summary>
    [Fact]
    public Task Directory_Emptied() => DataDamage.RejoinsAsync(cluster.Nodes, "rm -rf member cpctl-member.json", "membership.json");

    [Fact]
    public Task Log_Truncated() =>
        DataDamage.RejoinsAsync(
            cluster.Nodes,
            "w=$(ls member/wal/*.wal | tail -1); used=$(tr -d '\\0' < $w | wc -c); truncate -s $((used / 2)) $w"
        );

    [Fact]
    public Task Database_Truncated() => DataDamage.RejoinsAsync(cluster.Nodes, "truncate -s 32768 member/snap/db");

    [Fact]
    public Task Directory_OfAnotherCluster() =>
        DataDamage.RejoinsAsync(
            cluster.Nodes,
            "sed -i 's/\"clusterId\": *\"[0-9a-f]*\"/\"clusterId\":\"00000000deadbeef\"/; s/\"initialClusterToken\": *\"[^\"]*\"/\"initialClusterToken\":\"other\"/' cpctl-member.json"
        );
}
