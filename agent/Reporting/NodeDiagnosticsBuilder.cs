using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Agent.Reporting;

/// <summary>
/// Adds diagnostics to the node's status before it is sent: when the node was last observed, and which tasks keep failing. Pure.
/// </summary>
internal static class NodeDiagnosticsBuilder
{
    /// <summary>The maximum number of failures that a process reports. The oldest are kept, as they often cause the later ones.</summary>
    private const int MostFailures = 5;

    /// <param name="age">The time since the observation; null if there was none.</param>
    /// <param name="failures">The agent's lasting failures.</param>
    /// <param name="isApiSteady">Whether the API has had no recent outage that could explain failed requests.</param>
    public static ControlPlaneNodeStatus Of(
        ControlPlaneNodeStatus status,
        TimeSpan? age,
        IReadOnlyList<StatusFieldFreshness> facts,
        IReadOnlyList<FailingActivityStatus> failures,
        bool isApiSteady,
        DateTimeOffset now
    )
    {
        var diagnostics = new NodeDiagnostics
        {
            ReportedAt = Rfc3339.WholeSecond(now),
            ObservedAt = age is null ? null : Rfc3339.WholeSecond(now - age.Value),
            Facts = facts,
            Failures = Select(failures),
        };
        var isStale = AgentLiveness.IsStale(diagnostics);
        return status with
        {
            LastHeartbeat = diagnostics.ReportedAt,
            Diagnostics = diagnostics,
            Operator = status.Operator is { } own
                ? own with
                {
                    Failures = isStale || IsOutdated(StatusFieldFreshness.Operator) ? [] : Select(own.Failures),
                }
                : null,
            UnreachableApiServers = IsOutdated(StatusFieldFreshness.UnreachableApiServers) ? [] : status.UnreachableApiServers,
            VirtualIP =
                status.VirtualIP is { } address && IsOutdated(StatusFieldFreshness.VirtualIP)
                    ? address with
                    {
                        Held = false,
                    }
                    : status.VirtualIP,

            // Omit a failed endpoint probe during or just after an API outage, its likely cause. The status keeps the previous result.
            Endpoints = !isApiSteady && status.Endpoints is [{ Problem: not null }] ? [] : status.Endpoints,

            // Also mark the phase and components as stale, because an operator of an earlier release ignores the diagnostics.
            Phase = isStale && status.Phase == AgentPhases.Ready ? AgentPhases.Degraded : status.Phase,
            Components = isStale ? [.. status.Components.Select(Unknown)] : status.Components,
        };

        bool IsOutdated(string name) => facts.Any(fact => fact.IsOutdated && fact.Name == name);

        IReadOnlyList<FailingActivityStatus> Select(IEnumerable<FailingActivityStatus> all) =>
            [.. all.Where(failure => isApiSteady || !failure.IsApiError).OrderBy(failure => failure.IsNotice).Take(MostFailures)];
    }

    private static ComponentStatus Unknown(ComponentStatus component) =>
        component with
        {
            Ready = false,
            Message = "its state is unknown, because the agent's last observation of the node is outdated",
        };
}
