using Cpctl.Recovery.Planning;

namespace Cpctl.Recovery.Tests.Planning;

/// <summary>The judge sees only the evidence of a disaster. Its decisions are checked against what truly happened.</summary>
[Trait("Category", "Unit")]
public sealed class RandomDisasterTests
{
    private static readonly List<(int Seed, Disaster World, RecoveryDecision RecoveryDecision)> All =
    [
        .. from seed in Enumerable.Range(0, 10_000)
        let world = new Disaster(seed)
        select (seed, world, RecoveryPlanner.Judge(world.Evidence)),
    ];

    [Fact]
    public void Judge_AnyDisaster_LeavesNoEtcdThatItKnowsOfBesideTheNewOne() =>
        Holds(
            (world, decision) =>
            {
                var option = decision.Chosen!;
                var seen = world.Machines.Where(one => one is { Answers: true, Readable: not null }).SelectMany(world.ReachedBy);
                var known = world.Machines.Where(one => one is { Answers: true, Disk: not null }).Union(seen);
                List<Disaster.Machine> joined = option.Disk is null ? [] : [world[option.Host], .. world.ReachedBy(world[option.Host])];
                return known.Except(joined).All(one => one.Answers && decision.Stopped.Contains(one.Name))
                    && (option.Disk is null || joined.Count * 2 <= world[option.Host].Disk!.History.Voters.Length);
            }
        );

    [Fact]
    public void Judge_AnyDisaster_SaysSoIfNewerDataIsAtHand() =>
        Holds(
            (world, decision) =>
                decision
                    .Rejected.Where(other => world.DataOf(other.RecoveryOption)?.IsNewerThan(world.DataOf(decision.Chosen!)!) == true)
                    .All(other =>
                        other.Why is not null && RecoveryOptionText.Of(other, decision.Chosen).Contains("NEWER", StringComparison.Ordinal)
                    )
        );

    [Fact]
    public void Judge_AnyDisaster_NeverGivesUpADiskForOlderData() =>
        Holds(
            (world, decision) =>
                !world.Machines.Exists(one => one.Answers && one.Readable?.IsNewerThan(world.DataOf(decision.Chosen!)!) == true)
        );

    [Fact]
    public void Judge_AnyDisaster_NeverBreaksUpAMajorityThatHasTheChosenHistory() =>
        Holds(
            (world, decision) =>
                decision.Chosen!.Disk is null
                || world.DataOf(decision.Chosen)!.History is var history
                    && world.Machines.Count(one => one.Answers && one.Readable?.History == history) * 2 <= history.Voters.Length
        );

    [Fact]
    public void Judge_AnyDisaster_AccountsForEveryWay() =>
        Holds(
            (world, decision) =>
                decision.Rejected.Count + 1 == world.Backups.Count + world.Machines.Count(one => one is { Answers: true, Disk: not null })
        );

    [Fact]
    public void Judge_AnyDisaster_RestoresOnlyASoundBackupOnAControlPlaneHostOfTheFile() =>
        Holds(
            (world, decision) =>
                decision.Chosen!.Backup is not { } backup
                || (
                    world[decision.Chosen.Host] is { Answers: true, IsListedAsControlPlane: true }
                    && backup.Damage is null
                    && (backup.IsAsked || !world.Backups.Keys.Any(other => other.IsAsked))
                )
        );

    [Fact]
    public void Judge_NoEtcdRunsAndNoMajorityIsLeft_RefusesNothing()
    {
        var dead = All.FindAll(one =>
            one.World.Machines.TrueForAll(machine => machine.Readable is null || (!machine.Runs && machine.Disk!.History.Voters.Length > 1))
            && one.World.Machines.Count(machine => machine is { Answers: true, Readable: not null }) <= 1
        );

        Assert.NotEmpty(dead);
        Assert.Empty(dead.Where(one => one.RecoveryDecision.Refusal is not null).Select(one => one.Seed));
    }

    [Fact]
    public void Disasters_CoverEveryOutcome()
    {
        var outcomes = All.CountBy(one =>
            one.RecoveryDecision switch
            {
                { Refusal: { } refusal } => string.Concat(refusal.What.Take(16)),
                { Chosen: null } => "none",
                var taken => $"{taken.Chosen.Disk is null} {taken.Stopped.Count > 0} {taken.Rejected.Any(other => other.IsNewer)}",
            }
        );

        // Three refusals, no way, and disk or backup, with and without stopped hosts and newer data.
        Assert.Equal(3 + 1 + 8, outcomes.Count(outcome => outcome.Value >= 10));
    }

    private static void Holds(Func<Disaster, RecoveryDecision, bool> property) =>
        Assert.Empty(
            All.Where(one => one.RecoveryDecision is { Chosen: not null, Refusal: null } && !property(one.World, one.RecoveryDecision))
                .Select(one => one.Seed)
        );
}
