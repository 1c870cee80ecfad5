using Cpctl.Agent.Etcd;
using Cpctl.Agent.Planning;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;

namespace Cpctl.Agent.Tests.Etcd;

[Trait("Category", "Unit")]
public sealed class MemberStatesTests
{
    private const string PeerUrl = "https://10.0.0.1:2380";

    private static readonly MemberIdentity Own = new("cp1", "c", "a", 1, "", MemberIdentity.StateExisting, "token", PeerUrl);
    private static readonly ObservedMember Other = Member(0xb, "cp2", "https://10.0.0.2:2380");

    [Fact]
    public void Of_NoQuorum_IsUnknown() => Assert.Equal(EtcdMemberListState.Unknown, OwnState(ClusterView.Unknown("nobody answers")));

    [Fact]
    public void Of_ListedWithAVote_IsVoter() => Assert.Equal(EtcdMemberListState.Voter, OwnState(View(Member(0xa, "cp1"))));

    [Fact]
    public void Of_ListedWithoutAVote_IsLearner() =>
        Assert.Equal(EtcdMemberListState.Learner, OwnState(View(Member(0xa, "", isLearner: true))));

    [Fact]
    public void Of_NotListed_IsNotListed() => Assert.Equal(EtcdMemberListState.NotListed, OwnState(View(Other)));

    [Fact]
    public void Of_PeerUrlListedForANewMember_IsInvited() =>
        Assert.Equal(EtcdMemberListState.Invited, EtcdMemberListStateRule.Of(View(Member(0xb, "")), identity: null, PeerUrl, 1));

    [Fact]
    public void Of_PeerUrlListedForAMemberThatHasRun_IsForeign() =>
        Assert.Equal(EtcdMemberListState.Foreign, EtcdMemberListStateRule.Of(View(Member(0xb, "cp1")), identity: null, PeerUrl, 1));

    [Fact]
    public void Of_OtherClusterInTheSameEpoch_IsUnknown() =>
        Assert.Equal(EtcdMemberListState.Unknown, OwnState(View(Member(0xa, "cp1")) with { ClusterId = 0xd }));

    [Fact]
    public void Of_OtherClusterInALaterEpoch_IsNotListed() =>
        Assert.Equal(EtcdMemberListState.NotListed, OwnState(View(Other) with { ClusterId = 0xd }, epoch: 2));

    [Theory]
    [InlineData("a", "c", true)]
    [InlineData("b", "c", false)]
    [InlineData("a", "d", false)]
    [InlineData(null, "c", false)]
    public void Remembers_AQuorumAnswers_OnlyAListedMemberOfThatCluster(string? member, string cluster, bool remembers) =>
        Assert.Equal(
            remembers,
            EtcdMemberListStateRule.Remembers(View(Member(0xa, "cp1")), new DataDirectoryOwner("cp1", cluster, member, 1, "token", true))
        );

    [Fact]
    public void Remembers_NobodyAnswers_WhateverTheDataSays() =>
        Assert.True(
            EtcdMemberListStateRule.Remembers(ClusterView.Unknown("all down"), new DataDirectoryOwner("cp1", "c", "a", 1, "token", true))
        );

    [Fact]
    public void Remembers_NoStamp_Nothing() =>
        Assert.False(EtcdMemberListStateRule.Remembers(ClusterView.Unknown("all down"), stamp: null));

    private static EtcdMemberListState OwnState(ClusterView view, int epoch = 1) => EtcdMemberListStateRule.Of(view, Own, PeerUrl, epoch);

    private static ClusterView View(params ObservedMember[] members) =>
        new()
        {
            ClusterId = 0xc,
            IsLinearizable = true,
            Members = members,
        };

    private static ObservedMember Member(ulong id, string name, string peerUrl = PeerUrl, bool isLearner = false) =>
        new(new EtcdMemberListEntry(id, name, [peerUrl], [], isLearner), Status: null, ServesQuorumReads: false, Problem: null);
}
