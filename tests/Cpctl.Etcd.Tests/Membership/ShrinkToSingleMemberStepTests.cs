using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using static Cpctl.Etcd.Tests.Membership.Views;

namespace Cpctl.Etcd.Tests.Membership;

[Trait("Category", "Unit")]
public sealed class ShrinkToSingleMemberStepTests
{
    [Fact]
    public void Next_NoMajority_Waits() =>
        Assert.IsType<ShrinkToSingleMemberStep.Wait>(ShrinkToSingleMemberStep.Next(ClusterView.Unknown("nobody"), 1));

    [Fact]
    public void Next_AnotherLeads_LeadershipFirst() =>
        Assert.Equal(
            new ShrinkToSingleMemberStep.TakeLeadership("https://10.0.0.2:2379", "cp2"),
            NextOnCp1(Voter(1, leader: 2), Voter(2, leader: 2), Voter(3, leader: 2))
        );

    [Fact]
    public void Next_ThisLeads_WhoDoesNotAnswerGoesFirst() =>
        Assert.Equal(new ShrinkToSingleMemberStep.Remove(3, "cp3"), NextOnCp1(Voter(1), Voter(2), DeadVoter(3)));

    [Fact]
    public void Next_ALearner_GoesBeforeVoters() =>
        Assert.Equal(new ShrinkToSingleMemberStep.Remove(4, "cp4"), NextOnCp1(Voter(1), Voter(2), DeadVoter(3), Learner(4, 5_000)));

    [Fact]
    public void Next_Alone_Closed() => Assert.IsType<ShrinkToSingleMemberStep.ShrinkCompleted>(NextOnCp1(Voter(1)));

    [Theory]
    [InlineData(9)] // not a member
    [InlineData(4)] // a learner
    public void Next_NoVoter_Lost(ulong own) =>
        Assert.IsType<ShrinkToSingleMemberStep.LocalMemberNotVoter>(ShrinkToSingleMemberStep.Next(Of(Voter(1), Learner(4, 5_000)), own));

    [Fact]
    public void Next_Repeated_EndsAloneAndNeverWithoutAMajority()
    {
        var members = Enumerable.Range(1, 5).Select(id => id == 4 ? DeadVoter(4) : Voter((ulong)id)).ToList();
        var steps = new List<ShrinkToSingleMemberStep>();
        while (NextOnCp1([.. members]) is ShrinkToSingleMemberStep.Remove remove)
        {
            Assert.True(members.Count(member => member.IsHealthy) * 2 > members.Count);
            steps.Add(remove);
            members.RemoveAll(member => member.Id == remove.MemberId);
        }

        Assert.Equal(["cp4", "cp2", "cp3", "cp5"], steps.Select(step => ((ShrinkToSingleMemberStep.Remove)step).Name));
        Assert.Equal([1UL], members.Select(member => member.Id));
    }

    private static ShrinkToSingleMemberStep NextOnCp1(params ObservedMember[] members) => ShrinkToSingleMemberStep.Next(Of(members), 1);
}
