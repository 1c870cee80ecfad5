using System.Text;
using Cpctl.Etcd.Launch;

namespace Cpctl.Etcd.Tests.Real;

[Trait("Category", "Etcd")]
public sealed class LearnerCatchUpRunTests
{
    private const string SecondRun = "starting etcd again";

    /// <summary>
    /// The number of keys to write. It exceeds the 5,000 entries that a leader keeps for followers, so that a new member gets a snapshot.
    /// </summary>
    private const int Keys = 5_300;

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("bookworm")]
    [InlineData("testing")]
    public async Task Launch_LearnerGetsASnapshot_ServesItInASecondRunWithoutAFailedRequest(string suite)
    {
        await using var cluster = await TestCluster.StartAsync(suite, "cp1", snapshotCount: 100);
        var leader = cluster.Client("cp1");
        await Parallel.ForAsync(0, Keys, new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (number, token) =>
            await leader.PutAsync($"key-{number}", Encoding.UTF8.GetBytes("value"), token)
        );

        await cluster.JoinAsync("cp2", leader);

        var process = cluster.Node("cp2").Process;
        Assert.Equal("etcd", process.Program);
        Assert.Contains("restoring mvcc store", process.Log.Split(SecondRun)[0], StringComparison.Ordinal);
        Assert.DoesNotContain("failed to publish", process.Log.Split(SecondRun)[1], StringComparison.Ordinal);
        var revision = (await leader.StatusAsync(Cancellation)).Revision;
        Assert.Equal(
            (await leader.HashAsync(revision, Cancellation)).Hash,
            (await cluster.Client("cp2").HashAsync(revision, Cancellation)).Hash
        );
    }

    [Fact]
    public async Task Launch_MemberHasItsData_RunsOnce()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        await cluster.JoinAsync("cp2", cluster.Client("cp1"));
        var node = cluster.Node("cp2");
        Assert.Contains(SecondRun, node.Process.Log, StringComparison.Ordinal);

        await cluster.RestartAsync("cp2");

        Assert.DoesNotContain(SecondRun, node.Process.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Launch_LogGoesToARotatedFileAndHasOnlyErrors_Joins()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        var node = cluster.Node("cp2");
        node.ExtraArguments = ["--log-level=error", $"--log-outputs={cluster.Scratch("etcd.log")}", "--enable-log-rotation=true"];

        await cluster.JoinAsync("cp2", cluster.Client("cp1"));

        Assert.Contains(SecondRun, node.Process.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Launch_EtcdEndsInTheFirstRun_EndsWithItsCodeAndWords()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        var (leader, node) = (cluster.Client("cp1"), cluster.Node("cp2"));
        var learner = await leader.AddLearnerAsync(node.PeerUrl, Cancellation);
        var identity = MemberIdentity.Joining(await leader.MembersAsync(Cancellation), node.Name, node.PeerUrl, epoch: 1)!;
        await leader.RemoveAsync(learner.Id, Cancellation);

        Assert.Equal(1, await node.Launch(identity).ExitCodeAsync(Soon));

        Assert.Contains("member count is unequal", node.Process.Log, StringComparison.Ordinal);
        Assert.DoesNotContain(SecondRun, node.Process.Log, StringComparison.Ordinal);
    }
}
