namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>Damaged etcd data is detected before the member serves it, and is archived; the member then rejoins the cluster.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class DamagedDataTests(SharedCluster cluster)
{
    [Fact]
    [Trait("Category", "Full")]
    public Task Log_WithAFlippedBit_IsArchivedAndTheMemberJoinsAnew() => DataDamage.RejoinsAsync(cluster, DataDamage.FlippedBit);
}
