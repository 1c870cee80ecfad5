using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using static Cpctl.Etcd.Membership.MembershipPlanner;
using static Cpctl.Etcd.Tests.Membership.Views;

namespace Cpctl.Etcd.Tests.Membership;

[Trait("Category", "Unit")]
public sealed class MembershipPlannerTests
{
    private static readonly ObservedMember Bootstrap = Voter(BootstrapId, leader: BootstrapId);

    public static TheoryData<string, ClusterView, MembershipRequests, object> Joining =>
        new()
        {
            { "all as wanted", ThreeHealthy, Requests(Stays(1), Stays(2), Stays(3)), new MembershipStep.Nothing() },
            { "first join", Of(Bootstrap), Requests(Joins(1)), AddLearner(1) },
            { "two at once: by name", Of(Voter(1)), Requests(Stays(1), Joins(3), Joins(2)), AddLearner(2) },
            { "a voter is dead", ThirdDead, Requests(Stays(1), Stays(2), Stays(3), Joins(4)), Wait("cp4 can join when cp3 is healthy") },
            {
                "learner not started",
                Of(Voter(1), UnstartedLearner(2)),
                Requests(Stays(1), Joins(2), Joins(3)),
                Wait("cp2 does not answer yet (it has not started yet)")
            },
            { "learner far behind", Of(Voter(1), Learner(2, 3_999)), Requests(Stays(1), Joins(2)), Wait("1001 entries behind") },
            {
                "learner that has applied nothing",
                Of(Voter(1, applied: 900, committed: 900), Learner(2, 0)),
                Requests(Stays(1), Joins(2)),
                Wait("900 entries behind")
            },
            {
                "learner in sync",
                Of(Voter(1), Learner(2, 4_000)),
                Requests(Stays(1), Joins(2), Joins(3)),
                new MembershipStep.Promote(2, "cp2")
            },
            {
                "learner in sync, but held",
                Of(Voter(1), Learner(2, 4_000)),
                Requests(Stays(1), Joins(2)) with
                {
                    PromotionHold = "a reboot",
                },
                Wait("the promotion of cp2 waits: a reboot")
            },
            {
                "learner in sync, too few voters",
                Of(Voter(1), Voter(2), DeadVoter(3), DeadVoter(4), Learner(5, 5_000)),
                Requests(Joins(5)),
                Wait("2 voters are healthy, 3 are needed")
            },
            {
                "learner in sync, but unhealthy",
                Of(Voter(1), Learner(2, 5_000) with { Problem = "corrupt" }),
                Requests(Stays(1), Joins(2)),
                Wait("is unhealthy: corrupt")
            },
            { "learner of a leaving node", Of(Voter(1), Learner(2, 5_000)), Requests(Stays(1), Leaves(2)), RemoveLearner(2) },
            { "learner nobody knows", Of(Voter(1), UnstartedLearner(2)), Requests(Stays(1)), Wait("no node has the peer URL") },
            { "no leader", Of(Voter(1, 0), Voter(2, 0), Voter(3, 0)), Requests(Joins(4)), Wait("no leader") },
            { "no quorum", WithoutQuorum("timeout", Voter(1)), Requests(Joins(4)), Wait("no quorum answers: timeout") },
            {
                "joins and leaves at once",
                Of(Voter(1)),
                Requests(Stays(1), Joins(2) with { WantsToLeave = true }),
                new MembershipStep.Nothing()
            },
            { "only voter wants to leave, another joins", Of(Voter(1)), Requests(Leaves(1), Joins(2)), AddLearner(2) },
        };

    public static TheoryData<string, ClusterView, MembershipRequests, object> Leaving =>
        new()
        {
            { "bootstrap still needed", Of(Voter(BootstrapId), Voter(1)), Requests(Stays(1)), new MembershipStep.Nothing() },
            {
                "bootstrap still needed, but not as the leader",
                Of(Bootstrap, Voter(1, BootstrapId)),
                Requests(Stays(1)),
                MoveLeader(BootstrapId, to: 1)
            },
            { "bootstrap leads", Of(Bootstrap, Voter(1, BootstrapId)), Handover(Stays(1)), MoveLeader(BootstrapId, to: 1) },
            { "bootstrap follows", Of(Voter(BootstrapId), Voter(1)), Handover(Stays(1)), RemoveVoter(BootstrapId) },
            { "bootstrap alone", Of(Bootstrap), Handover(Stays(1)), Wait("last voter") },
            { "bootstrap, the other is dead", Of(Bootstrap, DeadVoter(1)), Handover(Stays(1)), Wait("1 voters are healthy, 2 are needed") },
            {
                "bootstrap goes though a learner starts",
                Of(Voter(BootstrapId), Voter(1), UnstartedLearner(2)),
                Handover(Stays(1), Joins(2)),
                RemoveVoter(BootstrapId)
            },
            {
                "bootstrap goes before the next joins",
                Of(Voter(BootstrapId), Voter(1)),
                Handover(Stays(1), Joins(2)),
                RemoveVoter(BootstrapId)
            },
            { "leaver follows", ThreeHealthy, Requests(Stays(1), Stays(2), Leaves(3)), RemoveVoter(3) },
            {
                "leaver leads: to the newest data",
                Of(Voter(1), Voter(2, applied: 4_990), Voter(3)),
                Requests(Leaves(1), Stays(2), Stays(3)),
                MoveLeader(1, to: 3)
            },
            {
                "two leave: leadership to who stays",
                Of(Voter(1), Voter(2), Voter(3, applied: 4_990)),
                Requests(Leaves(1), Leaves(2), Stays(3)),
                MoveLeader(1, to: 3)
            },
            {
                "leaver of three, another dead",
                Of(Voter(1), DeadVoter(2), Voter(3)),
                Requests(Stays(1), Stays(2), Leaves(3)),
                Wait("1 of the other 2 voters are healthy, 2 are needed")
            },
            {
                "leaver of five, another dead",
                Of(Voter(1), Voter(2), Voter(3), Voter(4), DeadVoter(5)),
                Requests(Leaves(4)),
                RemoveVoter(4)
            },
            {
                "two leave: the dead one first",
                Of(Voter(1), Voter(2), Voter(3), DeadVoter(4)),
                Requests(Leaves(3), Leaves(4)),
                RemoveVoter(4)
            },
            { "two leave, one still serves", ThreeHealthy, Requests(Leaves(2) with { StillServes = true }, Leaves(3)), RemoveVoter(3) },
            { "all leave", Of(Voter(1), Voter(2)), Requests(Leaves(1), Leaves(2)), MoveLeader(1, to: 2) },
            { "dead leaver", ThirdDead, Requests(Stays(1), Stays(2), Leaves(3)), RemoveVoter(3) },
            { "every ControlPlaneNode was deleted", ThirdDead, Requests(), new MembershipStep.Nothing() },
            { "last voter wants to leave", Of(Voter(1)), Requests(Leaves(1)), Wait("last voter") },
        };

    public static TheoryData<string, ClusterView, MembershipRequests, object> Moving =>
        new()
        {
            { "a voter is elsewhere", ThirdDead, Requests(Stays(1), Stays(2), Moves(3, 9)), UpdatePeerUrl(3, to: 9) },
            { "it runs there already", ThreeHealthy, Requests(Stays(1), Stays(2), Moves(3, 9)), UpdatePeerUrl(3, to: 9) },
            {
                "only the one whose old address is proved silent",
                ThreeHealthy,
                Requests(Stays(1), Moves(2, 8) with { HasUnconfirmedAddress = true }, Moves(3, 9)),
                UpdatePeerUrl(3, to: 9)
            },
            { "the only voter", Of(Voter(1)), Requests(Moves(1, 9)), UpdatePeerUrl(1, to: 9) },
            { "before somebody joins", ThreeHealthy, Requests(Stays(1), Stays(2), Moves(3, 9), Joins(4)), UpdatePeerUrl(3, to: 9) },
            {
                "where another's member is",
                ThirdDead,
                Requests(Stays(1), Stays(2), Moves(3, 2)),
                Wait("which the member list assigns to another member")
            },
            {
                "where a gone node's member is: that one goes",
                Of(Voter(1), Voter(2), Voter(3), DeadVoter(4)),
                Requests(Stays(1), Stays(2), Moves(3, 4)),
                RemoveVoter(4)
            },
            { "a learner", Of(Voter(1), Learner(2, 10)), Requests(Stays(1), Moves(2, 9)), Wait("entries behind") },
            { "its data is lost", ThirdDead, Requests(Stays(1), Stays(2), Joins(3) with { PeerUrl = PeerUrl(9) }), RemoveVoter(3) },
        };

    public static TheoryData<string, ClusterView, MembershipRequests, object> Overdue =>
        new()
        {
            { "learner does not start", Of(Voter(1), UnstartedLearner(2)), Requests(Joins(2)), RemoveLearner(2) },
            { "dead learner without a node", Of(Voter(1), Learner(2, 10) with { Status = null }), Requests(Stays(1)), RemoveLearner(2) },
            { "healthy voter without a node", ThreeHealthy, Requests(Stays(1), Stays(2)), new MembershipStep.Nothing() },
            { "dead voter whose node may come back", ThirdDead, Requests(Stays(1), Stays(2), Stays(3)), new MembershipStep.Nothing() },
            {
                "dead voter with data asks to join",
                ThirdDead,
                Requests(Stays(3) with { WantsToJoin = true }),
                new MembershipStep.Nothing()
            },
            {
                // Somebody deleted the definition of ControlPlaneNodes while a machine was off: its object is missing, and it is not.
                "dead voter whose object comes back",
                ThirdDead,
                Requests(Stays(1), Stays(2)) with
                {
                    MayLackNodes = true,
                },
                new MembershipStep.Nothing()
            },
        };

    [Theory]
    [MemberData(nameof(Moving), DisableDiscoveryEnumeration = true)]
    [MemberData(nameof(Overdue), DisableDiscoveryEnumeration = true)]
    public void Next_ViewHasLastedTwoMinutes_Step(string name, ClusterView view, MembershipRequests requests, object expected) =>
        AssertStep(name, (MembershipStep)expected, Next(view, requests, TwoMinutes()));

    [Theory]
    [MemberData(nameof(Joining), DisableDiscoveryEnumeration = true)]
    [MemberData(nameof(Leaving), DisableDiscoveryEnumeration = true)]
    public void Next_View_Step(string name, ClusterView view, MembershipRequests requests, object expected) =>
        AssertStep(name, (MembershipStep)expected, Next(view, requests, Clock()));

    /// <summary>etcd 3.4 answers nobody while it reads what it got.</summary>
    [Fact]
    public void Next_LearnerHasGotALargeDatabase_HasTimeToReadIt() =>
        AssertStep(
            "reads",
            Wait("has not started yet"),
            Next(Of(Voter(1), UnstartedLearner(2)), Requests(Joins(2) with { ReceivedBytes = 2_000_000_000 }), TwoMinutes())
        );

    [Fact]
    public void Next_LearnerRunsButNeverCatchesUp_IsRemovedLater()
    {
        var view = Of(Voter(1), Learner(2, 10));

        AssertStep("still patient", Wait("behind"), Next(view, Requests(Joins(2)), TwoMinutes()));
        AssertStep("given up", RemoveLearner(2), Next(view, Requests(Joins(2)), Clock(TimeSpan.FromMinutes(15))));
    }

    [Fact]
    public void Next_LearnerWithoutNode_IsRemovedAfterGrace() =>
        AssertStep(
            "nobody's",
            RemoveLearner(2),
            Next(Of(Voter(1), UnstartedLearner(2)), Requests(Stays(1)), Clock(TimeSpan.FromMinutes(2)))
        );

    [Fact]
    public void Next_JoinFailedJustNow_AnotherNodeGoesFirst()
    {
        var clock = Clock(failedJoin: PeerUrl(2));

        AssertStep("other first", AddLearner(3), Next(Of(Voter(1)), Requests(Joins(2), Joins(3)), clock));
        AssertStep("alone waits", Wait("will retry"), Next(Of(Voter(1)), Requests(Joins(2)), clock));
    }

    [Fact]
    public void Next_DeadVoterWhoseNodeIsGone_IsRemovedAfterGrace()
    {
        var view = ThirdDead;

        AssertStep("grace", new MembershipStep.Nothing(), Next(view, Requests(Stays(1), Stays(2)), Clock()));
        AssertStep("gone", RemoveVoter(3), Next(view, Requests(Stays(1), Stays(2)), TwoMinutes()));
    }

    [Fact]
    public void Next_NodeCameBackWithoutData_OldMemberIsReplaced()
    {
        var view = ThirdDead;

        AssertStep("grace", Wait("old member"), Next(view, Requests(Stays(1), Stays(2), Joins(3)), Clock()));
        AssertStep("replaced", RemoveVoter(3), Next(view, Requests(Stays(1), Stays(2), Joins(3)), TwoMinutes()));
    }

    [Fact]
    public void Next_LeaverStillServesTheApi_StaysForAWhile()
    {
        var view = ThreeHealthy;
        var requests = Requests(Stays(1), Stays(2), Leaves(3) with { StillServes = true });
        var drainingSince = new Dictionary<ulong, DateTimeOffset> { [3] = Start - TimeSpan.FromMinutes(1) };

        AssertStep("drains", Wait("the API server of cp3 must stop before"), Next(view, requests, Clock()));
        AssertStep("nobody stops it", RemoveVoter(3), Next(view, requests, Clock() with { DrainingSince = drainingSince }));
        AssertStep("dead", RemoveVoter(3), Next(ThirdDead, requests, Clock()));
    }

    private static MemberTimestamps TwoMinutes() => Clock(TimeSpan.FromMinutes(2), TimeSpan.FromMinutes(2));

    private static MembershipRequests Handover(params JoinOrLeaveRequest[] nodes) => new(nodes, BootstrapMayGo: true);

    private static MembershipStep.AddLearner AddLearner(ulong id) => new($"cp{id}", PeerUrl(id));

    private static MembershipStep.UpdatePeerUrl UpdatePeerUrl(ulong id, ulong to) => new(id, $"cp{id}", PeerUrl(to));

    private static MembershipStep.MoveLeader MoveLeader(ulong from, ulong to) => new(from, to, "");

    private static MembershipStep.RemoveStaleLearner RemoveLearner(ulong id) => new(id, "");

    private static MembershipStep.RemoveVoter RemoveVoter(ulong id) => new(id, id == BootstrapId ? "bootstrap" : $"cp{id}", "");

    private static MembershipStep.Wait Wait(string part) => new(part);

    /// <summary>
    /// Asserts that two membership steps are equal. For a wait, the reason must contain the expected text; other steps' reasons are
    /// ignored.
    /// </summary>
    private static void AssertStep(string name, MembershipStep expected, MembershipStep actual)
    {
        if (expected is MembershipStep.Wait wait)
        {
            Assert.Contains(wait.Reason, Assert.IsType<MembershipStep.Wait>(actual).Reason, StringComparison.Ordinal);
            return;
        }

        MembershipStep bare = actual switch
        {
            MembershipStep.MoveLeader s => s with { Reason = "" },
            MembershipStep.RemoveStaleLearner s => s with { Reason = "" },
            MembershipStep.RemoveVoter s => s with { Reason = "" },
            _ => actual,
        };
        Assert.True(expected == bare, $"{name}: expected {expected}, got {actual}");
    }
}
