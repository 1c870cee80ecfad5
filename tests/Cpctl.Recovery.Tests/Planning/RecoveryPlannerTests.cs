using Cpctl.Api.Contract;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class RecoveryPlannerTests
{
    private static readonly RecoveryHostState Bare = new("new") { MayRestore = true };

    [Fact]
    public void Judge_EtcdsPortsAreCutBetweenHostsThatAnswer_NamesTheNetwork()
    {
        var refusal = Judge([Node(1, 100), Node(2, 100), Node(3, 99)]).Refusal!;

        Assert.Equal(ExitCode.Refused, refusal.Code);
        Assert.Contains("cp1 can't reach etcd on cp2, cp3. The network or a firewall", refusal.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void Judge_AMinorityThatIsCut_StopsTheOtherHostFirst()
    {
        var decision = Judge([Node(1, 90, voters: 5), Node(2, 100, voters: 5)]);

        Assert.Equal(("cp2", "cp1", null), (decision.Chosen!.Host, Assert.Single(decision.Stopped), decision.Refusal));
    }

    [Fact]
    public void Judge_ALearnerHasTheNewestDisk_NamesItAndUsesTheNextBest()
    {
        var learner = Node(4, 101, disk => disk with { HasNoVote = true, Objection = "not a voter" });

        foreach (var decision in new[] { Judge([Node(1, 100), learner]), Judge([learner], Backup(100)) })
        {
            Assert.Equal((At(100).Time, "cp4", null), (decision.Chosen!.Time, Assert.Single(decision.Stopped), decision.Refusal));
            Assert.EndsWith("1s NEWER, but its member is not a voter", Line(decision), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Judge_OnlyAnOlderSurvivorSeesAMajority_IsRefused() =>
        Assert.Contains(
            "cp2: not lost",
            Judge([Node(1, 100), Node(2, 90, disk => disk with { SeesQuorum = true, Objection = "not lost" })]).Refusal!.Why,
            StringComparison.Ordinal
        );

    [Fact]
    public void Judge_TheHigherTerm_WinsAndOlderDataNeverStandsIn()
    {
        var older = Node(1, 900, voters: 5);

        Assert.Equal("cp2", Judge([older, Node(2, 800, disk => disk with { Term = 4 }, voters: 5)]).Chosen!.Host);
        Assert.NotNull(Judge([older, Node(2, 800, disk => disk with { Term = 4, Objection = "no" }, voters: 5)]).Refusal);
    }

    [Fact]
    public void Judge_AnUnfinishedRecovery_ContinuesAndNamesNewerData()
    {
        var decision = Judge([Node(3, 50, disk => disk with { IsResumed = true })], Backup(60));

        Assert.Equal("cp3", decision.Chosen!.Host);
        Assert.EndsWith("it is 10s NEWER, but the recovery on cp3 is unfinished", Line(decision), StringComparison.Ordinal);
    }

    [Fact]
    public void Judge_ANodeThatMissedARecoveryAndReportsNoTime_LosesDespiteItsTerm()
    {
        var stale = Node(1, 900, disk => disk with { Term = 9, Objection = "yield", SeesQuorum = true, LastWrite = null });
        var decision = Judge([stale, Node(2, 10, disk => disk with { Epoch = 2, LastWrite = null })]);

        Assert.Equal(("cp2", "cp1", null), (decision.Chosen!.Host, Assert.Single(decision.Stopped), decision.Refusal));
    }

    [Theory]
    [InlineData(90, 1, "cp2")]
    [InlineData(100, 1, "cp2")]
    [InlineData(110, 1, "cp1")]
    [InlineData(110, 2, "cp2")]
    public void Judge_ADiskWithoutATime_WinsOnlyWithTheNewerLog(int index, int epochOfTheOther, string chosen)
    {
        var unknown = Node(1, index, disk => disk with { LastWrite = null }, voters: 5);
        var known = Node(2, 100, disk => disk with { Epoch = epochOfTheOther }, voters: 5);

        Assert.Equal(chosen, Judge([unknown, known]).Chosen!.Host);
    }

    [Fact]
    public void Judge_ABackupThatIsNewerThanTheOnlyDisk_IsRestoredAfterThatNodeIsStopped()
    {
        var decision = Judge([Node(3, 100)], Backup(400));

        Assert.Equal(("b400", "cp3", "cp3"), (decision.Chosen!.Backup!.Location, decision.Chosen.Host, Assert.Single(decision.Stopped)));
        Assert.Equal("the disk of cp3, of 1970-01-01 00:01:40Z: it loses 5m more", Line(decision));
    }

    [Fact]
    public void Judge_ADiskHasTheBackupsRevisionButAnEarlierTime_Wins()
    {
        var backup = Backup(100) with { LastWrite = At(100) with { Time = At(102).Time }, IsAsked = true };
        var decision = Judge([Node(3, 100)], backup);

        Assert.NotNull(decision.Chosen!.Disk);
        Assert.EndsWith("b100, of 1970-01-01 00:01:42Z: it has nothing newer", Line(decision), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(90, ": it loses 10s more")]
    [InlineData(100, ": it has nothing newer")]
    [InlineData(110, ": it is 10s NEWER, but w1 can't run the restore; copy it here, and name it with --backup")]
    public void Judge_ABackupOnAWorker_IsWorthCopyingOnlyIfItIsNewer(int second, string end) =>
        Assert.EndsWith(end, Line(Judge([Node(3, 100), new("w1")], Backup(second) with { Host = "w1" })), StringComparison.Ordinal);

    [Fact]
    public void Judge_APointInTimeBeforeTheDisksLastWrite_IsRefused() =>
        Assert.Equal("--at 50 is not used", RecoveryPlanner.Judge(new([Node(3, 100)], [Backup(50)]) { At = "50" }).Refusal!.What);

    [Fact]
    public void Judge_TheNewestBackupIsAmbiguous_TakesNoOlderOne() =>
        Assert.Equal("ambiguous", Judge([Bare], Backup(50), Backup(60) with { Objection = "ambiguous" }).Refusal!.Why);

    [Fact]
    public void Judge_ABucketThatNobodyListed_ComesBeforeCopiesAndAfterDisks()
    {
        BackupCandidate bucket = new("s3://b", "latest", null);

        Assert.Equal(bucket, Judge([Bare], Backup(50), bucket).Chosen!.Backup);
        Assert.EndsWith("it can't be compared, because a time is unknown", Line(Judge([Node(3, 9)], bucket)), StringComparison.Ordinal);
    }

    [Fact]
    public void Judge_AnUnfinishedRestore_ContinuesOnItsHost()
    {
        var decision = Judge(
            [
                Bare,
                new("begun")
                {
                    MayRestore = true,
                    MayRunEtcd = true,
                    IsRestoring = true,
                },
            ],
            Backup(50)
        );

        Assert.Equal(("begun", 0), (decision.Chosen!.Host, decision.Stopped.Count));
    }

    [Fact]
    public void Judge_AWorkerThatTheFileNowCallsControlPlane_RestoresOnlyIfNoOtherCan()
    {
        var worker = new RecoveryHostState("w1") { MayRestore = true, IsOccupied = true };

        Assert.Empty(Judge([worker, Bare], Backup(50)).Stopped);
        Assert.Equal(["w1"], Judge([worker], Backup(50)).Stopped);
    }

    [Theory]
    [InlineData(90, null, false)]
    [InlineData(110, null, true)]
    [InlineData(90, "it can't be listed", true)]
    public void Quorum_ADestinationHasOrMayHaveNewerData_PausesBackups(int second, string? damage, bool pauses)
    {
        var decision = Judge([Node(3, 100) with { IsAsked = true }], Backup(second) with { Damage = damage });

        Assert.Equal(("cp3", pauses), (decision.Chosen!.Disk is null ? null : "cp3", QuorumRecoveryRule.PausesBackups(decision)));
        var plan = QuorumRecoveryPlanText.Of(decision, At(200).Time!.Value);
        Assert.Contains($"1m40s ago. Every later write is lost.\nNot used: the backup b{second}", plan, StringComparison.Ordinal);
        Assert.Equal(pauses, plan.Contains("backup resume", StringComparison.Ordinal));
    }

    private static string Line(RecoveryDecision decision) => Assert.Single(RecoveryOptionText.Rejected(decision));

    private static RecoveryDecision Judge(RecoveryHostState[] hosts, params BackupCandidate[] backups) =>
        RecoveryPlanner.Judge(new(hosts, backups));

    private static LastEtcdWrite At(int second) => new(DateTimeOffset.UnixEpoch.AddSeconds(second), "a", second);

    private static BackupCandidate Backup(int second) => new($"b{second}", null, At(second));

    /// <summary>A node that reaches no other.</summary>
    private static RecoveryHostState Node(int number, int second, Func<SurvivingMember, SurvivingMember>? change = null, int voters = 3)
    {
        string[] others = [.. Enumerable.Range(1, voters).Where(other => other != number).Select(other => $"cp{other}")];
        var disk = new SurvivingMember(3, (ulong)second, others, null, false) { LastWrite = At(second), Present = [] };
        return new($"cp{number}")
        {
            MayRunEtcd = true,
            MayRestore = true,
            Disk = change?.Invoke(disk) ?? disk,
        };
    }
}
