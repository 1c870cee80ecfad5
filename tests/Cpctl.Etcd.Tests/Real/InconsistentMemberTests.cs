using Cpctl.Etcd.Consistency;
using Cpctl.Etcd.Maintenance;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>
/// One of three etcd members has different data and exits with etcd's corruption message. Comparing all hashes identifies the faulty one.
/// </summary>
[Trait("Category", "Etcd")]
public sealed class InconsistentMemberTests
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("bookworm", Traits = ["Category", "Full"])]
    [InlineData("testing")]
    public async Task Judge_TheOneThatIsWrongRestarts_IsTheMinority(string suite)
    {
        await using var cluster = await TestCluster.OfVotersAsync(suite, 3, snapshotCount: 10);
        await WrongContent.PutIntoAsync(cluster, "cp2");

        var verdict = await RestartedAsync(cluster, "cp2");

        Assert.Equal(MajorityHashMatch.Minority, verdict.Side);
    }

    [Theory]
    [InlineData("bookworm", Traits = ["Category", "Full"])]
    [InlineData("testing")]
    public async Task Judge_AGoodOneRestartsBesideTheOneThatIsWrong_IsTheMajority(string suite)
    {
        await using var cluster = await TestCluster.OfVotersAsync(suite, 3, snapshotCount: 10);
        await WrongContent.PutIntoAsync(cluster, "cp2");

        var verdict = await RestartedAsync(cluster, "cp1");

        Assert.True(verdict.Side == MajorityHashMatch.Majority, $"{verdict} {cluster.Node("cp1").Process.Log}");
        Assert.Contains(", and cp2 not", verdict.Reason, StringComparison.Ordinal);

        // Its agent then lets it start, and with it the majority is there that says who is wrong.
        cluster.Node("cp1").SkipsContentCheck = true;
        cluster.Node("cp1").Launch();
        await Eventually.TrueAsync("cp2 can be taken out", WaitLimit, async () =>
        {
            var view = await cluster.ObserveAsync();
            return view.EveryVoterIsHealthy
                && await new DivergedMemberRepair(cluster.Pool).DecideAsync(view, null, Cancellation)
                    is MemberRepairStep.Remove { Name: "cp2" }
                        or MemberRepairStep.MoveLeader;
        });
    }

    /// <summary>Restarts a member as the kubelet would, and returns the agent's verdict on the inconsistency that it exits with.</summary>
    private static async Task<CorruptionDiagnosis> RestartedAsync(TestCluster cluster, string name)
    {
        var node = cluster.Node(name);
        var id = (await cluster.ObserveAsync()).FindByPeerUrl(node.PeerUrl)!.Id;
        for (var i = 0; i < 30; i++)
            await cluster.Client("cp3").PutAsync("/registry/more", "x"u8.ToArray(), Cancellation);
        await node.Process.TerminateAsync();
        node.Launch();
        await Eventually.TrueAsync("etcd ends", WaitLimit, () =>
        {
            Assert.False(node.Process.Log.Contains("ready to serve client requests", StringComparison.Ordinal), node.Process.Log);
            return Task.FromResult(node.Process.HasExited);
        });
        var lines = node.Process.Log.Split('\n');
        Assert.True(HashMismatchLogParser.AppearIn(lines), node.Process.Log);
        CorruptionDiagnosis? verdict = null;
        await Eventually.TrueAsync("the others serve", WaitLimit, async () =>
        {
            var view = await cluster.ObserveAsync();
            if (view.HealthyVoters < 2)
                return false;
            verdict = await new MemberDataHashCollector(cluster.Pool).JudgeAsync(
                view,
                id,
                HashMismatchLogParser.OwnHash(lines),
                Cancellation
            );
            return true;
        });
        return verdict!;
    }
}
