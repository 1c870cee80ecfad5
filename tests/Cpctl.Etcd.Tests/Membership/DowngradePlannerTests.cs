using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using static Cpctl.Etcd.Tests.Membership.Views;

namespace Cpctl.Etcd.Tests.Membership;

[Trait("Category", "Unit")]
public sealed class DowngradePlannerTests
{
    [Theory]
    [InlineData("3.7.0", null, "3.7.1", "nothing to do")]
    [InlineData("3.7.0", null, null, "nothing to do")]
    [InlineData("3.7.0", "3.6.0", null, "nothing to do")]
    [InlineData("3.7.0", null, "3.6.13", "enabled the downgrade to 3.6.13")]
    [InlineData("3.7.0", "3.6.0", "3.6.13", "nothing to do")]
    [InlineData("3.6.0", "3.6.0", "3.6.13", "nothing to do")]
    [InlineData("3.6.0", "3.6.0", "3.7.1", "cancelled the downgrade to 3.6: the nodes are to run 3.7.1")]
    // The middle of an upgrade: the data is not written for 3.7 yet.
    [InlineData("3.6.0", null, "3.6.13", "nothing to do")]
    public void Next_StorageAndWish_EnableOrCancel(string storage, string? enabled, string? wanted, string step) =>
        Assert.Equal(step, Next(wanted, Storing(1, storage, enabled), Storing(2, storage, enabled), Storing(3, storage, enabled)));

    [Fact]
    public void Next_VoterIsDown_WaitsToEnable() =>
        Assert.Equal(
            "the downgrade to etcd 3.6.13 needs every member, and cp3 is unhealthy",
            Next("3.6.13", Storing(1, "3.7.0"), Storing(2, "3.7.0"), DeadVoter(3))
        );

    [Fact]
    public void Next_VoterIsDown_CancelsAllTheSame() =>
        Assert.StartsWith(
            "cancelled",
            Next("3.7.1", Storing(1, "3.6.0", "3.6.0"), Storing(2, "3.6.0", "3.6.0"), DeadVoter(3)),
            StringComparison.Ordinal
        );

    [Fact]
    public void Next_NodeJoinsDuringADowngrade_IsAddedToPreparedDataAndStartsWithoutTheDowngrade()
    {
        var requests = Requests(Stays(1), Joins(2)) with { Release = ReleaseVersion.Parse("3.6.13") };
        MembershipStep Step(params ObservedMember[] members) => MembershipPlanner.Next(Of(members), requests, Clock());

        Assert.IsType<MembershipStep.EnableDowngrade>(Step(Storing(1, "3.7.0")));
        Assert.IsType<MembershipStep.Wait>(Step(Storing(1, "3.7.0", "3.6.0")));
        Assert.IsType<MembershipStep.AddLearner>(Step(Storing(1, "3.6.0", "3.6.0")));
        Assert.IsType<MembershipStep.CancelDowngrade>(Step(Storing(1, "3.6.0", "3.6.0"), UnstartedLearner(2)));
        Assert.IsType<MembershipStep.Wait>(Step(Storing(1, "3.6.0"), UnstartedLearner(2)));
    }

    [Fact]
    public void Next_MembersDisagree_TheOneWithTheNewestDataCounts() =>
        Assert.Equal("nothing to do", Next("3.6.13", Storing(1, "3.7.0"), Storing(2, "3.7.0", "3.6.0", applied: 5_001), Voter(3)));

    private static string Next(string? wanted, params ObservedMember[] members) =>
        MembershipStepFormatter.Of(
            MembershipPlanner.Next(
                Of(members),
                Requests(Stays(1), Stays(2), Stays(3)) with
                {
                    Release = ReleaseVersion.TryParse(wanted),
                },
                Clock()
            )
        );

    private static ObservedMember Storing(ulong id, string version, string? downgradeTo = null, ulong applied = 5_000)
    {
        var voter = Voter(id, applied: applied);
        var storage = new StorageVersionStatus(ReleaseVersion.Parse(version), ReleaseVersion.TryParse(downgradeTo));
        return voter with { Status = voter.Status! with { Storage = storage } };
    }
}
