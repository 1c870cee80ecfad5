using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using CsCheck;
using static Cpctl.Api.Contract.Status.MachinePhases;

namespace Cpctl.Machines.Tests.Service;

[Trait("Category", "Unit")]
public sealed class MachineStepPlannerTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Since = TimeSpan.FromSeconds(100);

    private static readonly Gen<(MachineState State, MachineServiceRequest Request, TimeSpan Uptime)> Any = Gen.Select(
        Gen.OneOf(Applying, RebootRequired, Verifying, Applied, FallingBack, Failed),
        Gen.Bool,
        Gen.OneOf("a", "b"),
        Gen.OneOf<string?>(null, "done", "new"),
        Gen.OneOf<long?>(null, 1, Since.Ticks),
        Gen.Int[100, 220],
        (phase, booted, wanted, reboot, confirmed, uptime) =>
            (
                new MachineState
                {
                    Target = new() { Id = "a" },
                    Phase = phase,
                    Since = Since,
                    Boot = "boot",
                    BootedWithTarget = booted && IsChanging(phase),
                    Rebooted = "done",
                },
                new MachineServiceRequest
                {
                    Configuration = new() { Id = wanted },
                    VerifyTimeout = TimeSpan.FromSeconds(60),
                    Reboot = reboot,
                    Confirmed = confirmed,
                    Objection = "unwell",
                    ObjectionTrial = confirmed,
                },
                TimeSpan.FromSeconds(uptime)
            )
    );

    [Fact]
    public void Next_InAnyState_KeepsItsPromises() =>
        Any.Seeded()
            .Sample(
                one =>
                {
                    var (state, request, uptime) = one;
                    var (isConfirmed, isLate) = (request.Confirmed == Since.Ticks, uptime - Since >= request.VerifyTimeout);
                    var cause = request.ObjectionTrial == 1 ? "its agent did not answer" : "unwell";
                    var isKept = MachineStepPlanner.Next(state, request, "boot", uptime, Now) switch
                    {
                        MachineStep.Commit => state.Phase == Verifying && isConfirmed,
                        MachineStep.MarkConfigFailed(var why) => isLate && !isConfirmed && why.EndsWith(cause, StringComparison.Ordinal),
                        MachineStep.Reboot(var id) => id == "new" && !IsChanging(state.Phase),
                        MachineStep.BeginConfigChange(var next) => next.Id == "b"
                            && state is { Phase: not FallingBack, BootedWithTarget: false },
                        MachineStep.Apply => state.Phase == Applying,
                        MachineStep.RollBackConfig => state.Phase == FallingBack,
                        MachineStep.CheckDrift => state.Phase is Applied or Failed && request.Configuration.Id == "a",
                        MachineStep.Wait => !isLate || (state.Phase == RebootRequired && isConfirmed),
                        _ => false,
                    };
                    Assert.True(isKept);
                },
                iter: 2000
            );

    [Theory]
    [InlineData(null, true)]
    [InlineData(0, true)]
    [InlineData(19, true)]
    [InlineData(20, false)]
    [InlineData(-1, false)]
    public void Next_ApprovalOfSomeAge_ActsOnlyWhileItIsValid(int? seconds, bool acts)
    {
        DateTimeOffset? at = seconds is { } age ? Now.AddSeconds(-age) : null;
        var state = new MachineState { Boot = "boot" };

        var reboot = MachineStepPlanner.Next(state, new() { Reboot = "r", RebootApprovedAt = at }, "boot", Since, Now);
        var begin = MachineStepPlanner.Next(
            state,
            new()
            {
                Configuration = new() { Id = "a" },
                ConfigurationApprovedAt = at,
            },
            "boot",
            Since,
            Now
        );

        Assert.Equal((acts, acts), (reboot is MachineStep.Reboot, begin is MachineStep.BeginConfigChange));
    }

    /// <summary>The time since the boot starts again: a confirmation or a deadline from before means nothing.</summary>
    [Fact]
    public void Next_AfterABoot_NotesItFirst() =>
        Any.Seeded()
            .Sample(one =>
            {
                var step = MachineStepPlanner.Next(one.State with { Rebooting = "new" }, one.Request, "next", TimeSpan.FromSeconds(7), Now);

                var state = Assert.IsType<MachineStep.RecordNewBoot>(step).State;
                Assert.Equal(("next", "new", null), (state.Boot, state.Rebooted, state.Rebooting));
                Assert.True(state.Phase != Applying && (state.Phase != Verifying || state.Since == TimeSpan.FromSeconds(7)));
            });
}
