using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Machines.Configuration;

/// <summary>The request of the agent, which runs in a container, to the machine service on the host.</summary>
public sealed record MachineRequest
{
    /// <summary>How long an approval is valid. It is shorter than a grant, so it ends before another node can get the grant.</summary>
    public static readonly TimeSpan ApprovalLifetime = TimeSpan.FromSeconds(20);

    /// <summary>The time of an approval that is withdrawn, or was never given.</summary>
    public static readonly DateTimeOffset NotApproved = DateTimeOffset.UnixEpoch;

    public MachineConfiguration Configuration { get; set; } = new();

    /// <summary>How long the agent has to confirm a new configuration.</summary>
    public TimeSpan VerifyTimeout { get; set; }

    /// <summary>
    /// The <see cref="MachineReport.Trial"/> (the test period of a new machine configuration) in which the agent found the node healthy.
    /// </summary>
    public long? Confirmed { get; set; }

    /// <summary>Why the agent has not yet confirmed that the node is healthy with the new machine configuration.</summary>
    public string? Objection { get; set; }

    /// <summary>Id of the requested reboot.</summary>
    public string? Reboot { get; set; }

    /// <summary>When the agent last confirmed that the machine may reboot, by the machine's clock; see <see cref="IsApproved"/>.</summary>
    public DateTimeOffset? RebootApprovedAt { get; set; }

    /// <summary>When the agent last confirmed that the machine may begin with <see cref="Configuration"/>.</summary>
    public DateTimeOffset? ConfigurationApprovedAt { get; set; }

    /// <summary>Whether an approval is still valid. That of an earlier release's agent has no time and does not expire.</summary>
    public static bool IsApproved(DateTimeOffset? approvedAt, DateTimeOffset now) =>
        approvedAt is not { } at || (at <= now && now - at < ApprovalLifetime);
}

/// <summary>The machine service's report to the agent.</summary>
/// <param name="Status">The status that the agent reports to the API.</param>
/// <param name="Trial">Identifies the attempt that awaits the agent's confirmation; null when none does.</param>
public sealed record MachineReport(MachineStatus Status, long? Trial = null)
{
    /// <summary>The report for a machine without a request.</summary>
    public static MachineReport Untouched { get; } =
        new(new MachineStatus { Id = MachineAssignment.NoneId, Phase = MachinePhases.Applied });
}
