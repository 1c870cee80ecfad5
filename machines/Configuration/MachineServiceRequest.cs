using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Machines.Configuration;

/// <summary>The request of the agent, which runs in a container, to the machine service on the host.</summary>
public sealed record MachineServiceRequest
{
    /// <summary>
    /// How long the agent's approval of a reboot or configuration change is valid. The approval must expire before the operator can
    /// withdraw this node's permission to be down and give it to another node.
    /// </summary>
    public static readonly TimeSpan ApprovalLifetime = TimeSpan.FromSeconds(20);

    /// <summary>The placeholder approval time which means that a reboot or configuration change is not approved.</summary>
    public static readonly DateTimeOffset NotApproved = DateTimeOffset.UnixEpoch;

    public MachineConfiguration Configuration { get; set; } = new();

    /// <summary>How long the agent has to confirm a new configuration.</summary>
    public TimeSpan VerifyTimeout { get; set; }

    /// <summary>
    /// Confirms a new configuration: the agent copies <see cref="MachineServiceReport.Trial"/> here once it finds the node healthy.
    /// </summary>
    public long? Confirmed { get; set; }

    /// <summary>Why the agent has not yet confirmed that the node is healthy with the new machine configuration.</summary>
    public string? Objection { get; set; }

    /// <summary>
    /// The trial that <see cref="Objection"/> is about; a reboot begins another. Agents of earlier releases leave it null.
    /// </summary>
    public long? ObjectionTrial { get; set; }

    public string? Reboot { get; set; }

    /// <summary>When the agent last confirmed that the machine may reboot, by the machine's clock; see <see cref="IsApproved"/>.</summary>
    public DateTimeOffset? RebootApprovedAt { get; set; }

    /// <summary>When the agent last confirmed that the machine may start to apply <see cref="Configuration"/>.</summary>
    public DateTimeOffset? ConfigurationApprovedAt { get; set; }

    /// <summary>
    /// Whether the agent's approval of a reboot or configuration change is still valid. A null time counts as approved, because agents of
    /// earlier releases wrote no time.
    /// </summary>
    public static bool IsApproved(DateTimeOffset? approvedAt, DateTimeOffset now) =>
        approvedAt is not { } at || (at <= now && now - at < ApprovalLifetime);
}

/// <param name="Status">The status that the agent reports to the API.</param>
/// <param name="Trial">While a new configuration is being verified, the id with which the agent confirms it; otherwise null.</param>
/// <param name="SpareProblem">Why the machine service can't write the backup copies of its state files; null if it can.</param>
public sealed record MachineServiceReport(MachineStatus Status, long? Trial = null, string? SpareProblem = null)
{
    /// <summary>The report for a machine for which no configuration or reboot is requested.</summary>
    public static MachineServiceReport Untouched { get; } =
        new(new MachineStatus { Id = AssignedMachineConfig.NoneId, Phase = MachinePhases.Applied });
}
