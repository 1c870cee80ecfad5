using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Configuration;

namespace Cpctl.Machines.Service;

/// <summary>The machine service's persistent state, which survives its restarts and reboots.</summary>
internal sealed record MachineState
{
    /// <summary>The last configuration with which the node was healthy.</summary>
    public MachineConfiguration Good { get; set; } = new();

    /// <summary>The machine configuration that was requested last; <see cref="Phase"/> says how far it has been applied.</summary>
    public MachineConfiguration Target { get; set; } = new();

    /// <summary>How far the requested machine configuration has been applied; one of <see cref="MachinePhases"/>.</summary>
    public string Phase { get; set; } = MachinePhases.Applied;

    public string? Failure { get; set; }

    /// <summary>The uptime at which verification or the wait for a reboot began. Unlike wall-clock time, it can't jump.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>The id of the boot in which this state was written.</summary>
    public string? Boot { get; set; }

    /// <summary>
    /// Whether the machine has booted with a new, unconfirmed configuration, so that reverting it may need another reboot.
    /// </summary>
    public bool BootedWithTarget { get; set; }

    /// <summary>Whether the reboot that reverts an unconfirmed configuration has begun.</summary>
    public bool RebootsBack { get; set; }

    /// <summary>The id of the reboot request that is being carried out; null if there is none.</summary>
    public string? Rebooting { get; set; }

    /// <summary>Id of the last reboot that the agent asked for and that has happened.</summary>
    public string? Rebooted { get; set; }

    /// <summary>
    /// The id of the reboot request that was pending when the state file was found damaged. The machine may already have rebooted for that
    /// request, so the service ignores it.
    /// </summary>
    public string? Doubted { get; set; }

    /// <summary>
    /// Why the last installation of OS updates failed. Packages are not rolled back, so only a later, verified installation clears this.
    /// </summary>
    public string? UpdateFailure { get; set; }

    public bool IsSettled() => Phase is MachinePhases.Applied or MachinePhases.Failed;

    public MachineState Verifying(TimeSpan uptime) => this with { Phase = MachinePhases.Verifying, Since = uptime };

    public MachineState Committed() =>
        this with
        {
            Good = Target,
            Phase = MachinePhases.Applied,
            Failure = null,
            BootedWithTarget = false,
            UpdateFailure = Target.UpdatesToInstall() is null ? UpdateFailure : null,
        };

    public MachineState GivenUp(string reason) =>
        this with
        {
            Phase = MachinePhases.FallingBack,
            Failure = reason,
            UpdateFailure = Target.UpdatesToInstall() is null ? UpdateFailure : reason,
        };
}
