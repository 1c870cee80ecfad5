using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Configuration;

namespace Cpctl.Machines.Service;

/// <summary>
/// Decides the machine service's next step. Invariants: a new configuration is reverted unless the agent confirms it in time; a failed one
/// is not retried; each reboot request causes one reboot; the only unrequested reboot reverts a configuration that the machine has booted
/// with; no change or reboot starts after the agent's approval was revoked or has expired. Pure.
/// </summary>
internal static class MachineStepPlanner
{
    /// <param name="boot">The id of the current boot.</param>
    /// <param name="uptime">The time since the boot.</param>
    /// <param name="now">The machine's time, against which the agent's approvals expire.</param>
    public static MachineStep Next(MachineState state, MachineServiceRequest request, string boot, TimeSpan uptime, DateTimeOffset now)
    {
        if (state.Boot != boot)
        {
            return new MachineStep.RecordNewBoot(
                AfterBoot(state, uptime) with
                {
                    Boot = boot,
                    Rebooted = state.Rebooting ?? state.Rebooted,
                    Rebooting = null,
                }
            );
        }

        if (state.Phase == MachinePhases.FallingBack)
            return new MachineStep.RollBackConfig();
        if (
            !MachinePhases.IsChanging(state.Phase)
            && request.Reboot is { } reboot
            && reboot != state.Rebooted
            && reboot != state.Doubted
            && MachineServiceRequest.IsApproved(request.RebootApprovedAt, now)
        )
        {
            return new MachineStep.Reboot(reboot);
        }

        // A new configuration may replace one that is still being verified, unless the machine has already rebooted for the old one. In
        // that case, finish verifying first: the node stays drained, and may reboot to revert, only while the verification lasts.
        if (
            request.Configuration.Id != state.Target.Id
            && !state.BootedWithTarget
            && MachineServiceRequest.IsApproved(request.ConfigurationApprovedAt, now)
        )
        {
            return new MachineStep.BeginConfigChange(request.Configuration);
        }

        var isConfirmed = request.Confirmed == state.Since.Ticks;
        var isOverdue = !isConfirmed && uptime - state.Since >= request.VerifyTimeout;
        var objection = request.ObjectionTrial is null || request.ObjectionTrial == state.Since.Ticks ? request.Objection : null;
        return state.Phase switch
        {
            MachinePhases.Applying => new MachineStep.Apply(),
            MachinePhases.Verifying when isConfirmed => new MachineStep.Commit(),
            // Time out while awaiting a reboot too: if the change has cut the node off, no reboot approval or fix can reach it.
            MachinePhases.Verifying or MachinePhases.RebootRequired when isOverdue => new MachineStep.MarkConfigFailed(
                $"the node was not healthy after {GoDuration.Format(request.VerifyTimeout)}: {objection ?? "its agent did not answer"}"
            ),
            _ => state.IsSettled() ? new MachineStep.CheckDrift() : new MachineStep.Wait(),
        };
    }

    private static MachineState AfterBoot(MachineState state, TimeSpan uptime) =>
        state.Phase switch
        {
            MachinePhases.RebootRequired => state.Verifying(uptime) with { BootedWithTarget = true },
            // Give up a configuration under test after an unexpected reboot, because it may have caused the crash.
            MachinePhases.Applying or MachinePhases.Verifying => state.GivenUp("the machine restarted unexpectedly") with
            {
                BootedWithTarget = true,
            },
            // Reboot only once to revert: a file that is rewritten at every boot would otherwise cause a reboot loop.
            _ when state.RebootsBack => state with { BootedWithTarget = false, RebootsBack = false },
            _ => state,
        };
}

/// <summary>The machine service's next step. Every step can be repeated.</summary>
internal closed record MachineStep
{
    internal sealed record Wait : MachineStep;

    internal sealed record RecordNewBoot(MachineState State) : MachineStep;

    internal sealed record BeginConfigChange(MachineConfiguration Configuration) : MachineStep;

    internal sealed record Apply : MachineStep;

    internal sealed record Commit : MachineStep;

    internal sealed record MarkConfigFailed(string Reason) : MachineStep;

    internal sealed record RollBackConfig : MachineStep;

    internal sealed record Reboot(string Id) : MachineStep;

    internal sealed record CheckDrift : MachineStep;
}
