using Cpctl.Agent.Etcd;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Tests.Planning;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Consistency;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>
/// When etcd exits because its data differs from a peer's, the agent archives that data only if a majority confirms that it is wrong.
/// </summary>
[Trait("Category", "Unit")]
public sealed class InconsistentMemberTests
{
    private const string Words =
        """{"level":"fatal","ts":"2026-01-02T03:04:05.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"a66900bd8b97cfbc found data inconsistency with peers"}""";

    private const string Mismatch =
        """{"level":"warn","caller":"etcdserver/corrupt.go:110","msg":"found different hash values from remote peer","local-member-id":"a66900bd8b97cfbc","local-member-revision":12,"local-member-compact-revision":-1,"local-member-hash":2882343476,"remote-peer-id":"2128f991bfc86b4e","remote-peer-endpoints":["https://10.0.0.2:2380"],"remote-peer-revision":12,"remote-peer-compact-revision":-1,"remote-peer-hash":7}""";

    [Fact]
    public void Find_ItsWords_AreNoDamage()
    {
        Assert.Null(EtcdCorruptionMessages.Find([Mismatch, Words]));
        Assert.True(HashMismatchLogParser.AppearIn([Mismatch, Words]));
        Assert.Equal(new EtcdHash(2882343476, 12, -1), HashMismatchLogParser.OwnHash([Mismatch, Words]));
    }

    [Theory]
    [InlineData(MajorityHashMatch.Minority, true)]
    [InlineData(MajorityHashMatch.Majority, false)]
    [InlineData(MajorityHashMatch.Unknown, false)]
    public void Next_Verdict_OnlyTheMinorityGoesOnTheWayToTheArchive(MajorityHashMatch side, bool goes) =>
        Assert.Equal(
            goes,
            IsOnItsWay(Down(EtcdStartRefusal.InconsistentData) with { Content = new CorruptionDiagnosis(side, "by the hashes") })
        );

    /// <summary>
    /// A majority holds what it holds: without the comparison before serving it starts beside the one that is wrong, and no longer than
    /// until then.
    /// </summary>
    [Fact]
    public void Next_TheMajorityHoldsTheSame_StartsWithoutTheCheckUntilItServes()
    {
        var refused = Down(EtcdStartRefusal.InconsistentData) with
        {
            Content = new CorruptionDiagnosis(MajorityHashMatch.Majority, "by the hashes"),
        };

        Assert.Equal(new ApplyStep.SkipContentCheck(Skip: true, "by the hashes"), Next(refused));
        Assert.IsType<ApplyStep.Wait>(Next(refused with { SkipsContentCheck = true }));
        Assert.Equal(
            new ApplyStep.SkipContentCheck(Skip: false, "it has started"),
            Next(Observations.Settled.Etcd with { SkipsContentCheck = true })
        );
    }

    [Fact]
    public void Next_NobodyAskedYet_Waits() => Assert.False(IsOnItsWay(Down(EtcdStartRefusal.InconsistentData)));

    [Theory]
    [InlineData(nameof(EtcdStartRefusal.DamagedData))]
    [InlineData(nameof(EtcdStartRefusal.LostData))]
    [InlineData(nameof(EtcdStartRefusal.ForeignData))]
    public void Next_TheOthersDifferWithoutAMajority_NothingIsPutAside(string why)
    {
        var refusal = Enum.Parse<EtcdStartRefusal>(why);
        Assert.True(IsOnItsWay(Down(refusal)));
        Assert.False(IsOnItsWay(Down(refusal) with { HasNoMajority = true }));
    }

    private static ObservedEtcdMember Down(EtcdStartRefusal refusal) =>
        Observations.Settled.Etcd with
        {
            Health = PodHealth.Bad("down"),
            Refusal = refusal,
        };

    private static ApplyStep? Next(ObservedEtcdMember etcd) => ApplyStepPlanner.Next(Observations.Settled with { Etcd = etcd });

    private static bool IsOnItsWay(ObservedEtcdMember etcd) =>
        Next(etcd) switch
        {
            ApplyStep.RemoveManifest or ApplyStep.ArchiveEtcd => true,
            ApplyStep.Wait or ApplyStep.SkipContentCheck { Skip: true } => false,
            var other => throw new InvalidOperationException($"unexpected {other}"),
        };
}
