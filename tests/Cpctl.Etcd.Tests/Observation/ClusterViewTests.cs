using static Cpctl.Etcd.Tests.Membership.Views;

namespace Cpctl.Etcd.Tests.Observation;

[Trait("Category", "Unit")]
public sealed class ClusterViewTests
{
    [Theory]
    [InlineData("", false)]
    [InlineData("cp2", false)]
    [InlineData("cp1 cp2", true)] // the third was down during the comparison, so its content is unknown
    [InlineData("cp1 cp2 cp3", true)]
    [InlineData("cp4", false)] // a member that has left
    public void HasNoMajority_OfThreeVoters_WhenTooFewAreLeftThatCouldHoldTheSame(string differing, bool expected) =>
        Assert.Equal(
            expected,
            (ThreeHealthy with { Differing = differing.Split(' ', StringSplitOptions.RemoveEmptyEntries) }).HasNoMajority
        );

    [Fact]
    public void SuccessorOf_DeadVoterAndLearner_ArePassedOver() =>
        Assert.Equal(4UL, Of(Voter(1), DeadVoter(2), Learner(3, 5_000), Voter(4, applied: 4_990)).SuccessorOf(1)?.Id);
}
