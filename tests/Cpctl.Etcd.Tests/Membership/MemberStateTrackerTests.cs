using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Microsoft.Extensions.Time.Testing;
using static Cpctl.Etcd.Tests.Membership.Views;

namespace Cpctl.Etcd.Tests.Membership;

[Trait("Category", "Unit")]
public sealed class MemberStateTrackerTests
{
    private readonly FakeTimeProvider _time = new(Start);
    private readonly MemberStateTracker _history;

    public MemberStateTrackerTests() => _history = new MemberStateTracker(_time);

    [Fact]
    public void Observe_SameLearnerAgain_KeepsFirstSighting()
    {
        _history.Observe(Of(Voter(1), UnstartedLearner(2)));
        _time.Advance(TimeSpan.FromSeconds(30));

        var clock = _history.Observe(Of(Voter(1), UnstartedLearner(2)));

        Assert.Equal(TimeSpan.FromSeconds(30), clock.LearnerFor(2));
        Assert.Equal(TimeSpan.FromSeconds(30), clock.UnhealthyFor(2));
    }

    [Fact]
    public void Observe_HealthyInBetween_StartsAnew()
    {
        _history.Observe(ThirdDead);
        _time.Advance(TimeSpan.FromSeconds(30));
        _history.Observe(ThreeHealthy);

        Assert.Equal(TimeSpan.Zero, _history.Observe(ThirdDead).UnhealthyFor(3));
    }

    /// <summary>
    /// etcd 3.4 answers nobody until it has the whole snapshot: what its agent sees on the disk is the only sign of life.
    /// </summary>
    [Fact]
    public void Observe_LearnerThatDoesNotAnswerGetsMore_HasNotStalled()
    {
        var view = Of(Voter(1), UnstartedLearner(2));
        MembershipStep? step = null;
        for (var minute = 0; minute < 20; minute++)
        {
            var requests = Requests(Stays(1), Stays(2) with { ReceivedBytes = minute * 1_000_000 });
            step = Next(view, requests);
            Assert.IsType<MembershipStep.Wait>(step);
            _time.Advance(TimeSpan.FromMinutes(1));
        }

        // Less than ever before is no progress: it began anew.
        foreach (var received in new[] { 5_000_000, 9_000_000, 18_000_000 })
        {
            var requests = Requests(Stays(1), Stays(2) with { ReceivedBytes = received });
            step = Next(view, requests);
            _time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.IsType<MembershipStep.RemoveStaleLearner>(step);
    }

    [Fact]
    public void Observe_LearnerComesNearer_HasNotStalledButNotForEver()
    {
        for (ulong minute = 0; minute < 59; minute++)
        {
            var view = Of(Voter(1, applied: 90_000, committed: 90_000), Learner(2, minute * 1_000));
            Assert.IsType<MembershipStep.Wait>(Next(view, Requests(Stays(1), Stays(2))));
            _time.Advance(TimeSpan.FromMinutes(1));
        }

        _time.Advance(TimeSpan.FromMinutes(1));
        var late = Of(Voter(1, applied: 90_000, committed: 90_000), Learner(2, 60_000));
        Assert.IsType<MembershipStep.RemoveStaleLearner>(Next(late, Requests(Stays(1), Stays(2))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // a user has added it
    public void Observe_RunningLearnerWithoutNode_IsRemovedOnlyIfItHadOne(bool hadNode)
    {
        var view = Of(Voter(1), Learner(2, 10));
        _history.Observe(view, hadNode ? Requests(Stays(1), Joins(2)) : Requests(Stays(1)));
        _time.Advance(MembershipLimits.Default.MissingNodeTimeout);

        Assert.Equal(hadNode, Next(view, Requests(Stays(1))) is MembershipStep.RemoveStaleLearner);
    }

    [Fact]
    public void JoinFailed_NodeStillAsks_IsAddedAgainAfterAPause()
    {
        _history.JoinFailed([PeerUrl(2)]);
        Assert.IsType<MembershipStep.Wait>(Next(Of(Voter(1)), Requests(Joins(2))));

        _time.Advance(MembershipLimits.Default.JoinRetry);
        Assert.IsType<MembershipStep.AddLearner>(Next(Of(Voter(1)), Requests(Joins(2))));
    }

    [Fact]
    public void Observe_LeaverServesNoMore_IsForgotten()
    {
        var view = ThreeHealthy;
        var requests = Requests(Leaves(3) with { StillServes = true });
        _history.Observe(view, requests);
        _time.Advance(TimeSpan.FromSeconds(30));

        Assert.Equal(TimeSpan.FromSeconds(30), _history.Observe(view, requests).DrainingFor(3));
        Assert.Equal(TimeSpan.Zero, _history.Observe(view, Requests(Leaves(3))).DrainingFor(3));
    }

    [Fact]
    public void Observe_NoQuorum_BlamesNobody()
    {
        _history.Observe(Of(DeadVoter(1), DeadVoter(2), DeadVoter(3)) with { IsLinearizable = false });
        _time.Advance(TimeSpan.FromHours(1));

        Assert.Equal(TimeSpan.Zero, _history.Observe(ThirdDead).UnhealthyFor(3));
    }

    private MembershipStep Next(ClusterView view, MembershipRequests requests) =>
        MembershipPlanner.Next(view, requests, _history.Observe(view, requests));
}
