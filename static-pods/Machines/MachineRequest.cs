using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Machines;

/// <summary>The request of the agent, which runs in a container, to the machine service on the host.</summary>
internal sealed record MachineRequest
{
    public MachineConfiguration Configuration { get; set; } = new();

    /// <summary>How long the agent has to confirm a new configuration.</summary>
    public TimeSpan VerifyTimeout { get; set; }

    /// <summary>The <see cref="MachineReport.Trial"/> in which the node has proved healthy.</summary>
    public long? Confirmed { get; set; }

    /// <summary>Why the agent has not confirmed the present trial yet.</summary>
    public string? Objection { get; set; }

    /// <summary>Id of the reboot that may happen now.</summary>
    public string? Reboot { get; set; }
}

/// <summary>The machine service's report to the agent.</summary>
/// <param name="Status">The status that the agent reports to the API.</param>
/// <param name="Trial">Identifies the attempt that awaits the agent's confirmation; null when none does.</param>
internal sealed record MachineReport(MachineStatus Status, long? Trial = null)
{
    /// <summary>The report for a machine without a request.</summary>
    public static MachineReport Untouched { get; } =
        new(new MachineStatus { Id = MachineConfiguration.NoneId, Phase = MachinePhases.Applied });
}

/// <summary>The values of ControlPlaneNode.status.machine.phase.</summary>
internal static class MachinePhases
{
    public const string Applying = "Applying";
    public const string RebootRequired = "RebootRequired";
    public const string Verifying = "Verifying";
    public const string Applied = "Applied";
    public const string FallingBack = "FallingBack";

    /// <summary>The machine has its previous configuration again.</summary>
    public const string Failed = "Failed";

    /// <summary>The machine has no service that could configure or reboot it.</summary>
    public const string Unavailable = "Unavailable";

    /// <summary>Whether the machine is being changed, and may therefore become unhealthy at any moment.</summary>
    public static bool IsChanging(string phase) => phase is Applying or Verifying or FallingBack;
}
