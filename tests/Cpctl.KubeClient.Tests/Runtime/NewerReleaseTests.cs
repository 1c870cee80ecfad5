using Cpctl.KubeClient.Runtime;
using Cpctl.KubeClient.Tests.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.KubeClient.Tests.Runtime;

/// <summary>
/// While operators of two releases run, an older one never leads after a newer one has, and some operator always leads eventually.
/// </summary>
[Trait("Category", "Unit")]
public sealed class NewerReleaseTests
{
    private readonly StepTime _time = new();
    private readonly FakeKubernetes _client = new();

    [Fact]
    public async Task Run_ANewerOneLedAndLives_TheOlderNeverLeads()
    {
        await LeadOnceAsync("new-1", "0.3.0");
        using var stop = new CancellationTokenSource();
        var older = New("old", "0.2.0");
        var running = RunAsync(older, stop.Token);

        // Its pod is replaced: it is away for half a minute, again and again.
        for (var i = 0; i < 5; i++)
        {
            await _time.AdvanceAsync(TimeSpan.FromSeconds(30));
            Assert.False(older.IsLeader);
            await LeadOnceAsync($"new-{i}", "0.3.0");
        }

        await stop.CancelAsync();
        await running;
    }

    [Theory]
    [InlineData("0.3.0", "0.2.0", 58, 65)] // a downgrade: no newer release is running
    [InlineData("0.2.0", "0.2.0", 0, 3)]
    [InlineData("0.2.0", "0.3.0", 0, 3)]
    [InlineData(null, "0.2.0", 0, 3)] // the last leader recorded no release
    public async Task Run_TheLastLeaderIsGone_LeadsAfter(string? last, string own, int from, int to)
    {
        await LeadOnceAsync("last", last);
        using var stop = new CancellationTokenSource();
        var elector = New("next", own);
        var running = RunAsync(elector, stop.Token);

        var took = await _time.AdvanceUntilAsync(() => elector.IsLeader, "leading");

        Assert.InRange(took.TotalSeconds, from, to);
        Assert.Equal(own, _client.Lease()!.Metadata.Annotations![LeaseLock.ReleaseAnnotation]);
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task Run_TheNewerOneDiedHoldingTheLease_TheOlderLeadsAfterBothTimes()
    {
        using (var kill = new CancellationTokenSource())
        {
            var newer = New("new", "0.3.0");
            var leading = RunAsync(newer, kill.Token);
            await _time.AdvanceUntilAsync(() => newer.IsLeader, "leading");
            _client.Refuse = (_, _) => OperatorLease.Unreachable;
            await kill.CancelAsync();
            await leading;
            _client.Refuse = (_, _) => null;
        }

        using var stop = new CancellationTokenSource();
        var older = New("old", "0.2.0");
        var running = RunAsync(older, stop.Token);

        var took = await _time.AdvanceUntilAsync(() => older.IsLeader, "leading");

        Assert.InRange(took.TotalSeconds, 74, 80);
        await stop.CancelAsync();
        await running;
    }

    private Task LeadOnceAsync(string identity, string? release) =>
        New(identity, release).RunAsync(_ => Task.CompletedTask, Eventually.Within);

    private LeaderElector New(string identity, string? release) =>
        new(
            _client,
            new LeaderElectorOptions
            {
                Namespace = "cpctl-system",
                Name = "operator",
                Identity = identity,
                Release = release,
            },
            _time,
            NullLogger.Instance
        );

    private static async Task RunAsync(LeaderElector elector, CancellationToken stop) =>
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            Task.Run(() => elector.RunAsync(working => Task.Delay(Timeout.InfiniteTimeSpan, working), stop), CancellationToken.None)
        );
}
