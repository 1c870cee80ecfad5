using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Machines.Service;

/// <summary>
/// What the machine service does next. Holds always: a configuration stays only if the agent confirms it in time; one that failed is not
/// tried again; the machine reboots once for each request, and by itself only to leave a configuration that it has booted with. Pure.
/// </summary>
internal static class MachinePlan
{
    /// <param name="state">As it was saved.</param>
    /// <param name="request">The agent's.</param>
    /// <param name="boot">Tells the present boot from others.</param>
    /// <param name="uptime">Since the boot.</param>
    public static MachineStep Next(MachineState state, MachineRequest request, string boot, TimeSpan uptime)
    {
        if (state.Boot != boot)
        {
            return new MachineStep.NoteBoot(
                AfterBoot(state, uptime) with
                {
                    Boot = boot,
                    Rebooted = state.Rebooting ?? state.Rebooted,
                    Rebooting = null,
                }
            );
        }

        if (state.Phase == MachinePhases.FallingBack)
            return new MachineStep.FallBack();
        if (!MachinePhases.IsChanging(state.Phase) && request.Reboot is { } reboot && reboot != state.Rebooted)
            return new MachineStep.Reboot(reboot);

        // A correction need not wait for a trial to fail. But after a reboot, the node is drained and may reboot again only until this one
        // ends.
        if (request.Configuration.Id != state.Target.Id && !state.BootedWithTarget)
            return new MachineStep.Begin(request.Configuration);

        var isConfirmed = request.Confirmed == state.Since.Ticks;
        var isOverdue = !isConfirmed && uptime - state.Since >= request.VerifyTimeout;
        return state.Phase switch
        {
            MachinePhases.Applying => new MachineStep.Apply(),
            MachinePhases.Verifying when isConfirmed => new MachineStep.Commit(),
            // A node that is cut off would never hear that it may reboot, nor of a correction.
            MachinePhases.Verifying or MachinePhases.RebootRequired when isOverdue => new MachineStep.GiveUp(
                $"the node was not healthy after {GoDuration.Format(request.VerifyTimeout)}: "
                    + $"{request.Objection ?? "its agent did not answer"}"
            ),
            _ => state.IsSettled() ? new MachineStep.CheckDrift() : new MachineStep.Wait(),
        };
    }

    private static MachineState AfterBoot(MachineState state, TimeSpan uptime) =>
        state.Phase switch
        {
            MachinePhases.RebootRequired => state.Verifying(uptime) with { BootedWithTarget = true },
            // The configuration may be what crashed it.
            MachinePhases.Applying or MachinePhases.Verifying => state.GivenUp("the machine restarted unexpectedly") with
            {
                BootedWithTarget = true,
            },
            // Once: a file that something rewrites at every boot would ask for the next.
            _ when state.RebootsBack => state with { BootedWithTarget = false, RebootsBack = false },
            _ => state,
        };
}

/// <summary>The one thing that the machine service does next. Each can be repeated.</summary>
internal abstract record MachineStep
{
    internal sealed record Wait : MachineStep;

    internal sealed record NoteBoot(MachineState State) : MachineStep;

    internal sealed record Begin(MachineConfiguration Configuration) : MachineStep;

    internal sealed record Apply : MachineStep;

    internal sealed record Commit : MachineStep;

    internal sealed record GiveUp(string Reason) : MachineStep;

    internal sealed record FallBack : MachineStep;

    internal sealed record Reboot(string Id) : MachineStep;

    internal sealed record CheckDrift : MachineStep;
}
