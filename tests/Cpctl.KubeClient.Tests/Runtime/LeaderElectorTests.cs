using System.Collections.Concurrent;
using Cpctl.KubeClient.Runtime;
using Cpctl.KubeClient.Tests.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.KubeClient.Tests.Runtime;

[Trait("Category", "Unit")]
public sealed class LeaderElectorTests
{
    private readonly StepTime _time = new();
    private readonly FakeKubernetes _client = new();

    [Fact]
    public async Task Run_NobodyHoldsTheLease_LeadsAndRenewsWithoutReading()
    {
        await using var sut = Start("a");
        await sut.LeadsAsync();

        var calls = new ConcurrentBag<string>();
        _client.Refuse = (made, _) =>
        {
            calls.Add(made);
            return null;
        };
        await _time.AdvanceAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(["replace"], calls.Distinct());
        Assert.InRange(calls.Count, 12, 16);
        Assert.Equal((true, "a"), (sut.Leads, _client.Lease()!.Spec!.HolderIdentity));
    }

    /// <summary>After a write whose outcome is unknown, the lease is read.</summary>
    [Theory]
    [InlineData("replace")]
    [InlineData("replace", "get")]
    public async Task Run_TransportErrors_DoNotLoseLeadership(params string[] calls)
    {
        await using var sut = Start("a");
        await sut.LeadsAsync();

        var failed = 0;
        _client.Refuse = (made, _) => failed < calls.Length && made == calls[failed++] ? OperatorLease.Unreachable : null;
        await _time.AdvanceAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(calls.Length, failed);
        Assert.True(sut.Leads);
        Assert.Equal(1, sut.Terms);
    }

    [Fact]
    public async Task Run_ErrorsForLessThanTheDeadline_DoNotLoseLeadership()
    {
        await using var sut = Start("a");
        await sut.LeadsAsync();

        _client.Refuse = (_, _) => OperatorLease.Unreachable;
        await _time.AdvanceAsync(TimeSpan.FromSeconds(7));
        _client.Refuse = (_, _) => null;
        await _time.AdvanceAsync(TimeSpan.FromSeconds(20));

        Assert.True(sut.Leads);
        Assert.Equal(1, sut.Terms);
    }

    [Fact]
    public async Task Run_ErrorsPastTheDeadline_CancelsTheWorkBeforeOthersMayLeadAndCompetesAgain()
    {
        await using var sut = Start("a");
        await sut.LeadsAsync();

        _client.Refuse = (_, _) => OperatorLease.Unreachable;
        var took = await _time.AdvanceUntilAsync(() => !sut.Leads, "losing leadership");

        // Up to one renewal had been made when the errors began.
        Assert.InRange(took.TotalSeconds, 7.9, 12);

        _client.Refuse = (_, _) => null;
        await _time.AdvanceUntilAsync(() => sut.Leads, "leading again");
        Assert.Equal(2, sut.Terms);
    }

    [Fact]
    public async Task Run_StoppedWhileARequestFails_IsStopped()
    {
        using var stop = new CancellationTokenSource();
        _client.Refuse = (_, _) =>
        {
            stop.Cancel();
            return OperatorLease.Unreachable;
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => New("a").RunAsync(_ => Task.CompletedTask, stop.Token));
    }

    [Fact]
    public async Task Run_AnotherHolderInTheLease_LosesAtTheNextRenewal()
    {
        await using var sut = Start("a");
        await sut.LeadsAsync();

        _client.SetHolder("b");
        var took = await _time.AdvanceUntilAsync(() => !sut.Leads, "losing leadership");

        Assert.True(took <= TimeSpan.FromSeconds(3));
        Assert.Equal("b", _client.Lease()!.Spec!.HolderIdentity);
    }

    [Fact]
    public async Task Run_LeaseDeleted_CreatesItAgainAndKeepsLeading()
    {
        await using var sut = Start("a");
        await sut.LeadsAsync();

        _client.RemoveLease();
        await _time.AdvanceAsync(TimeSpan.FromSeconds(30));

        Assert.True(sut.Leads);
        Assert.Equal(1, sut.Terms);
        Assert.Equal("a", _client.Lease()!.Spec!.HolderIdentity);
    }

    [Fact]
    public async Task Run_HeldByAnotherThatRenews_NeverLeads()
    {
        _client.SetHolder("b");
        await using var sut = Start("a");
        for (var i = 0; i < 20; i++)
        {
            await _time.AdvanceAsync(TimeSpan.FromSeconds(3));
            _client.SetHolder("b");
        }

        Assert.False(sut.Leads);
        Assert.Equal("b", sut.Elector.CurrentHolder);
    }

    [Fact]
    public async Task Run_HeldByAnotherThatDied_LeadsAfterItsLeaseDuration()
    {
        _client.SetHolder("b");
        await using var sut = Start("a");

        var took = await _time.AdvanceUntilAsync(() => sut.Elector.IsLeader, "taking over");
        await sut.LeadsAsync();

        Assert.InRange(took.TotalSeconds, 14, 19);
        Assert.Equal(1, _client.Lease()!.Spec!.LeaseTransitions);
    }

    [Fact]
    public async Task Run_Cancelled_ReleasesSoThatAnotherLeadsAtOnce()
    {
        await using (var first = Start("a"))
            await first.LeadsAsync();

        Assert.Equal("", _client.Lease()!.Spec!.HolderIdentity);
        await using var second = Start("b");
        var took = await _time.AdvanceUntilAsync(() => second.Elector.IsLeader, "leading");
        await second.LeadsAsync();
        Assert.True(took < TimeSpan.FromSeconds(3));
    }

    [Fact]
    public async Task Run_TwoCandidatesWithFaults_NeverLeadTogether()
    {
        await using var first = Start("a");
        await using var second = Start("b");
        var round = 0;
        for (var i = 0; i < 60; i++)
        {
            // Every few rounds the API is away for a while, longer and longer.
            _client.Refuse = i % 20 < 12 && i % 20 > round % 9 ? (_, _) => OperatorLease.Unreachable : (_, _) => null;
            round++;
            await _time.AdvanceAsync(TimeSpan.FromSeconds(2), waiting: 2);
            Assert.False(first.Leads && second.Leads);
        }
    }

    [Fact]
    public async Task Run_WorkReturns_ReleasesAndReturns()
    {
        var elector = New("a");

        await elector.RunAsync(_ => Task.CompletedTask, Eventually.Within);

        Assert.False(elector.IsLeader);
        Assert.Equal("", _client.Lease()!.Spec!.HolderIdentity);
    }

    [Fact]
    public async Task Run_WorkThrows_ReleasesAndThrows()
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            New("a").RunAsync(_ => throw new InvalidOperationException("broken"), Eventually.Within)
        );

        Assert.Equal("broken", error.Message);
        Assert.Equal("", _client.Lease()!.Spec!.HolderIdentity);
    }

    [Fact]
    public void New_PeriodsThatDoNotFit_AreRefused()
    {
        var options = OperatorLease.Options("a") with { RenewDeadline = TimeSpan.FromSeconds(20) };

        Assert.Throws<ArgumentException>(() => new LeaderElector(_client, options, _time, NullLogger.Instance));
    }

    private LeaderElector New(string identity) => new(_client, OperatorLease.Options(identity), _time, NullLogger.Instance);

    private Candidate Start(string identity) => new(New(identity));
}
