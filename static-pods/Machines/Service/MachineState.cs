namespace Cpctl.StaticPods.Machines.Service;

/// <summary>What the machine service remembers, across its restarts and the machine's.</summary>
internal sealed record MachineState
{
    /// <summary>The last configuration with which the node was healthy.</summary>
    public MachineConfiguration Good { get; set; } = new();

    /// <summary>The configuration that <see cref="Phase"/> speaks of.</summary>
    public MachineConfiguration Target { get; set; } = new();

    /// <summary>One of <see cref="MachinePhases"/>.</summary>
    public string Phase { get; set; } = MachinePhases.Applied;

    public string? Failure { get; set; }

    /// <summary>When verifying or the wait for a reboot began, by the time since the boot, which no change of the clock moves.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>Tells the boot in which this was written from others.</summary>
    public string? Boot { get; set; }

    /// <summary>The machine has booted with a target that is not proved: going back may need a boot, too.</summary>
    public bool BootedWithTarget { get; set; }

    /// <summary>The reboot that leaves such a target has begun.</summary>
    public bool RebootsBack { get; set; }

    /// <summary>Id of the reboot that has begun.</summary>
    public string? Rebooting { get; set; }

    /// <summary>Id of the last reboot that the agent asked for and that has happened.</summary>
    public string? Rebooted { get; set; }

    public bool IsSettled() => Phase is MachinePhases.Applied or MachinePhases.Failed;

    public MachineState Verifying(TimeSpan uptime) => this with { Phase = MachinePhases.Verifying, Since = uptime };

    public MachineState Committed() => this with { Good = Target, Phase = MachinePhases.Applied, Failure = null, BootedWithTarget = false };

    public MachineState GivenUp(string reason) => this with { Phase = MachinePhases.FallingBack, Failure = reason };
}
