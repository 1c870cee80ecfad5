using Cpctl.Etcd.Client;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.Tests.Quorum;

[Trait("Category", "Unit")]
public sealed class QuorumRecoveryTests
{
    [Theory]
    [InlineData(true, null, false)]
    [InlineData(true, "member/wal", true)]
    [InlineData(true, "member/snap", true)]
    [InlineData(false, "member", false)]
    public async Task Assess_AnUnfinishedRecovery_IsResumedUnlessItsRebuiltDataIsDamaged(bool isRebuilt, string? lost, bool isDamaged)
    {
        using var node = new RecoveryNode();
        TemporaryNode.Write(EtcdCredentialFiles.Agent(node.Paths).Key);
        node.Replayed();
        if (isRebuilt)
            TemporaryNode.Write(node.Recovery.Files.Rebuilt);
        if (lost is not null)
            Directory.Delete(Path.Combine(node.Paths.EtcdDataDirectory, lost), recursive: true);
        var recovery = new QuorumRecovery(new NodeServices(TimeProvider.System, new FakeHost(), node.Paths), dialog: null!);

        var disk = await recovery.AssessAsync(TestContext.Current.CancellationToken);

        Assert.Equal((isDamaged, !isDamaged), (disk.Damage is not null, disk.IsResumed));
    }
}
