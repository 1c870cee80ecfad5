using Cpctl.Agent.Tests.Simulated;
using Cpctl.StaticPods.Rendering;
using CsCheck;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>Whatever interrupts an agent, and however often: the node gets where it should, and nothing is harmed on the way.</summary>
[Trait("Category", "Unit")]
public sealed class ApplyCrashTests
{
    private static readonly Revision ApiServerChanged = Simulation.Next(
        SecondRevision.EverythingChanged,
        spec => spec with { Version = "v1.21.1", Etcd = spec.Etcd with { SnapshotCount = 5000 } },
        "registry.example/cpctl:0.2.0"
    );

    /// <summary>Each kill falls after so many turns, into a step after so many readings of the clock.</summary>
    private static readonly Gen<(int Turns, int Readings)[]> Kills = Gen.Select(Gen.Int[0, 25], Gen.Int[0, 15]).Array[0, 12];

    [Fact]
    public Task FirstRevision_KilledAnywhere_Converges() =>
        ForAnyKillsAsync(async kills =>
        {
            using var node = new Simulation().AfterBootstrap();
            await RunAsync(node, kills);
            node.Node.Etcd.BootstrapMember = false;
            await node.ConvergeAsync();
            Assert.Equal(1, node.State.LastGood);
            Assert.False(Directory.Exists(node.Paths.BootstrapEtcdDataDirectory));
            Assert.Empty(node.Node.Violations);
        });

    [Fact]
    public Task Join_KilledAnywhere_Converges() =>
        ForAnyKillsAsync(async kills =>
        {
            using var node = new Simulation().AfterJoin();
            await RunAsync(node, kills);
            Assert.Equal(1, node.State.LastGood);
            Assert.Empty(node.Node.Violations);
        });

    [Fact]
    public Task NewRevision_KilledAnywhere_Converges() =>
        ForAnyKillsAsync(async kills =>
        {
            using var node = await new Simulation().AfterFirstRevisionAsync();
            node.Offer(SecondRevision.EverythingChanged);
            await RunAsync(node, kills);
            AssertRunsUnharmed(node, revision: 2);
        });

    [Fact]
    public Task NewRevision_SupersededOnTheWay_Converges() =>
        ForAnyKillsAsync(
            async kills =>
            {
                using var node = await new Simulation().AfterFirstRevisionAsync();
                node.Offer(SecondRevision.EverythingChanged);
                await InterruptAsync(node, kills);
                node.Offer(ApiServerChanged);
                await RunAsync(node, kills);
                AssertRunsUnharmed(node, revision: 3);
            },
            iterations: 10
        );

    [Fact]
    public Task NewRevision_NodeRebootsAnywhere_Converges() =>
        Gen.Int[0, 120]
            .Array[1, 3]
            .Seeded()
            .SampleAsync(
                async reboots =>
                {
                    using var node = await new Simulation().AfterFirstRevisionAsync();
                    node.Offer(SecondRevision.EverythingChanged);
                    foreach (var turns in reboots)
                    {
                        await node.TurnsAsync(turns);
                        node.Reboot();
                    }

                    await node.ConvergeAsync();
                    AssertRunsUnharmed(node, revision: 2);
                },
                iter: 10
            );

    [Fact]
    [Trait("Category", "Long")]
    public Task FailingRevision_KilledAnywhere_EndsAtTheLastGoodOne() =>
        Gen.Select(Kills, Gen.OneOf(Gen.Const("kube-apiserver-r2"), Gen.Const("etcd-r2"), Gen.Const("cpctl-agent-r2")))
            .Seeded()
            .SampleAsync(
                async (kills, broken) =>
                {
                    using var node = await new Simulation().AfterFirstRevisionAsync();
                    (broken == "etcd-r2" ? node.Node.Crashing : node.Node.Broken).Add(broken);
                    node.Offer(SecondRevision.EverythingChanged);
                    await InterruptAsync(node, kills);
                    await node.UntilAsync(() => node.State.Failed == 2, limit: 6000);
                    await node.ConvergeAsync();
                    AssertRunsUnharmed(node, revision: 1);
                },
                iter: 10
            );

    private static Task ForAnyKillsAsync(Func<(int Turns, int Readings)[], Task> check, int iterations = 20) =>
        Kills.Seeded().SampleAsync(check, iter: iterations);

    private static void AssertRunsUnharmed(Simulation node, long revision)
    {
        Assert.Equal(revision, node.State.LastGood);
        Assert.Equal(6, node.Node.Alive.Count());
        Assert.Empty(node.Node.Violations);
    }

    private static async Task RunAsync(Simulation node, (int Turns, int Readings)[] kills)
    {
        await InterruptAsync(node, kills);
        await node.ConvergeAsync();
    }

    private static async Task InterruptAsync(Simulation node, (int Turns, int Readings)[] kills)
    {
        foreach (var (turns, readings) in kills)
        {
            await node.TurnsAsync(turns);
            node.KillAfter(readings);
        }
    }
}
