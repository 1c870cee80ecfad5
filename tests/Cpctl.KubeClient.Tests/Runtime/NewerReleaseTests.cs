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
        await using var older = new Candidate(New("old", "0.2.0"));

        // Its pod is replaced: it is away for half a minute, again and again.
        for (var i = 0; i < 5; i++)
        {
            await _time.AdvanceAsync(TimeSpan.FromSeconds(30));
            Assert.False(older.Elector.IsLeader);
            await LeadOnceAsync($"new-{i}", "0.3.0");
        }
    }

    [Theory]
    [InlineData("0.3.0", "0.2.0", 58, 65)] // a downgrade: no newer release is running
    [InlineData("0.2.0", "0.2.0", 0, 3)]
    [InlineData("0.2.0", "0.3.0", 0, 3)]
    [InlineData(null, "0.2.0", 0, 3)] // the last leader recorded no release
    public async Task Run_TheLastLeaderIsGone_LeadsAfter(string? last, string own, int from, int to)
    {
        await LeadOnceAsync("last", last);
        await using var next = new Candidate(New("next", own));

        var took = await _time.AdvanceUntilAsync(() => next.Elector.IsLeader, "leading");

        Assert.InRange(took.TotalSeconds, from, to);
        Assert.Equal(own, _client.Lease()!.Metadata.Annotations![LeaseLock.ReleaseAnnotation]);
    }

    [Fact]
    public async Task Run_TheNewerOneDiedHoldingTheLease_TheOlderLeadsAfterBothTimes()
    {
        await using (var newer = new Candidate(New("new", "0.3.0")))
        {
            await _time.AdvanceUntilAsync(() => newer.Elector.IsLeader, "leading");
            _client.Refuse = (_, _) => OperatorLease.Unreachable;
        }

        _client.Refuse = (_, _) => null;
        await using var older = new Candidate(New("old", "0.2.0"));

        var took = await _time.AdvanceUntilAsync(() => older.Elector.IsLeader, "leading");

        Assert.InRange(took.TotalSeconds, 74, 80);
    }

    private Task LeadOnceAsync(string identity, string? release) =>
        New(identity, release).RunAsync(_ => Task.CompletedTask, Eventually.Within);

    private LeaderElector New(string identity, string? release) =>
        new(_client, OperatorLease.Options(identity) with { Release = release }, _time, NullLogger.Instance);
}
