using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;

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
            new ShrinkToSingleMemberStep.TakeLeadership("https://cp2:2379", "cp2"),
            ShrinkToSingleMemberStep.Next(View(leader: 2, Member(1), Member(2), Member(3)), 1)
        );

    [Fact]
    public void Next_ThisLeads_WhoDoesNotAnswerGoesFirst() =>
        Assert.Equal(
            new ShrinkToSingleMemberStep.Remove(3, "cp3"),
            ShrinkToSingleMemberStep.Next(View(leader: 1, Member(1), Member(2), Member(3, answers: false)), 1)
        );

    [Fact]
    public void Next_ALearner_GoesBeforeVoters() =>
        Assert.Equal(
            new ShrinkToSingleMemberStep.Remove(4, "cp4"),
            ShrinkToSingleMemberStep.Next(View(leader: 1, Member(1), Member(2), Member(3, answers: false), Member(4, learner: true)), 1)
        );

    [Fact]
    public void Next_Alone_Closed() =>
        Assert.IsType<ShrinkToSingleMemberStep.ShrinkCompleted>(ShrinkToSingleMemberStep.Next(View(leader: 1, Member(1)), 1));

    [Theory]
    [InlineData(9)] // not a member
    [InlineData(4)] // a learner
    public void Next_NoVoter_Lost(ulong own) =>
        Assert.IsType<ShrinkToSingleMemberStep.LocalMemberNotVoter>(
            ShrinkToSingleMemberStep.Next(View(leader: 1, Member(1), Member(4, learner: true)), own)
        );

    [Fact]
    public void Next_Repeated_EndsAloneAndNeverWithoutAMajority()
    {
        var members = Enumerable.Range(1, 5).Select(id => Member((ulong)id, answers: id != 4)).ToList();
        var steps = new List<ShrinkToSingleMemberStep>();
        while (ShrinkToSingleMemberStep.Next(View(leader: 1, [.. members]), 1) is ShrinkToSingleMemberStep.Remove remove)
        {
            Assert.True(members.Count(member => member.IsHealthy) * 2 > members.Count);
            steps.Add(remove);
            members.RemoveAll(member => member.Id == remove.MemberId);
        }

        Assert.Equal(["cp4", "cp2", "cp3", "cp5"], steps.Select(step => ((ShrinkToSingleMemberStep.Remove)step).Name));
        Assert.Equal([1UL], members.Select(member => member.Id));
    }

    private static ClusterView View(ulong leader, params ObservedMember[] members) =>
        new()
        {
            ClusterId = 7,
            IsLinearizable = true,
            Members =
            [
                .. members.Select(member =>
                    member.Status is { } status ? member with { Status = status with { Leader = leader } } : member
                ),
            ],
        };

    private static ObservedMember Member(ulong id, bool answers = true, bool learner = false) =>
        new(
            new EtcdMemberListEntry(id, $"cp{id}", [$"https://cp{id}:2380"], [$"https://cp{id}:2379"], learner),
            answers ? new MemberStatus(7, id, "3.5.30", 1, 1, 0, 3, 5, 5, learner, 10, []) : null,
            ServesQuorumReads: answers && !learner,
            answers ? null : "down"
        );
}
