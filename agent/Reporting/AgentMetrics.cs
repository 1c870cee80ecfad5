using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient.Metrics;

namespace Cpctl.Agent.Reporting;

/// <summary>Metrics about the node, derived from the agent's report.</summary>
public static class AgentMetrics
{
    private static readonly MetricDefinition Info = new(
        "cpctl_agent_info",
        MetricKind.Gauge,
        "Always 1; the labels contain the node and its role.",
        "node",
        "role"
    );

    private static readonly MetricDefinition Target = new("cpctl_agent_target_revision", MetricKind.Gauge, "Target revision of this node.");

    private static readonly MetricDefinition Current = new(
        "cpctl_agent_current_revision",
        MetricKind.Gauge,
        "Revision that this node runs and has committed; 0 before the first."
    );

    private static readonly MetricDefinition LastGood = new(
        "cpctl_agent_last_good_revision",
        MetricKind.Gauge,
        "Revision to which this node would fall back; 0 before the first."
    );

    private static readonly MetricDefinition Failed = new(
        "cpctl_agent_failed_revision",
        MetricKind.Gauge,
        "Revision that failed on this node; 0 if none."
    );

    private static readonly MetricDefinition Phase = new(
        "cpctl_agent_phase",
        MetricKind.Gauge,
        "1 for the current phase of the node, as in status.phase.",
        "phase"
    );

    private static readonly MetricDefinition ApiReachable = new(
        "cpctl_agent_api_reachable",
        MetricKind.Gauge,
        "1 if the API server accepted the last status."
    );

    private static readonly MetricDefinition LastTurn = new(
        "cpctl_agent_last_turn_timestamp_seconds",
        MetricKind.Gauge,
        "When the agent last checked its node."
    );

    private static readonly MetricDefinition Ready = new(
        "cpctl_component_ready",
        MetricKind.Gauge,
        "1 if the component is healthy.",
        "component"
    );

    private static readonly MetricDefinition Revision = new(
        "cpctl_component_revision",
        MetricKind.Gauge,
        "Revision whose configuration the component runs.",
        "component"
    );

    private static readonly MetricDefinition Restarts = new(
        "cpctl_component_restarts",
        MetricKind.Gauge,
        "Restarts of the component's current container.",
        "component"
    );

    private static readonly MetricDefinition Expiry = new(
        "cpctl_certificate_not_after_timestamp_seconds",
        MetricKind.Gauge,
        "When the certificate expires.",
        "name"
    );

    private static readonly MetricDefinition RenewalDue = new(
        "cpctl_certificate_renewal_due_timestamp_seconds",
        MetricKind.Gauge,
        "When the renewal of the certificate is due; only for certificates that agents renew.",
        "name"
    );

    /// <summary>All definitions, for the generated metrics reference.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } =
    [Info, Target, Current, LastGood, Failed, Phase, ApiReachable, LastTurn, Ready, Revision, Restarts, Expiry, RenewalDue];

    /// <param name="check">The newest report; null before the first.</param>
    public static void Observe(Meter meter, Func<NodeReport?> check)
    {
        Info.Observe(meter, () => check() is { } report ? [Info.Of(1, report.Node.Metadata.Name ?? "", report.Node.Spec.Role)] : []);
        Target.Observe(meter, () => check()?.Node.Spec.TargetRevision);
        Current.Observe(meter, () => Status(check) is { } status ? status.CurrentRevision ?? 0 : null);
        LastGood.Observe(meter, () => Status(check) is { } status ? status.LastGoodRevision ?? 0 : null);
        Failed.Observe(meter, () => Status(check) is { } status ? status.FailedRevision ?? 0 : null);
        Phase.Observe(meter, () => Status(check)?.Phase is { } phase ? [Phase.Of(1, phase)] : []);
        ApiReachable.Observe(meter, () => check() is { } report
                ? report.ApiProblem is null
                    ? 1
                    : 0
                : null);
        LastTurn.Observe(meter, () => check()?.Time.ToUnixTimeSeconds());
        Ready.Observe(meter, () => Components(check).Select(component => Ready.Of(component.Ready ? 1 : 0, component.Name)));
        Revision.Observe(meter, () =>
            Components(check)
                .Where(component => component.Revision is not null)
                .Select(component => Revision.Of(component.Revision!.Value, component.Name))
        );
        Restarts.Observe(meter, () => Components(check).Select(component => Restarts.Of(component.Restarts, component.Name)));
        Expiry.Observe(meter, () =>
            (Status(check)?.Certificates ?? []).Select(certificate => Expiry.Of(certificate.NotAfter.ToUnixTimeSeconds(), certificate.Name))
        );
        RenewalDue.Observe(meter, () =>
            (Status(check)?.Certificates ?? [])
                .Where(certificate => certificate is { RenewAt: not null, RenewedBy: not null })
                .Select(certificate => RenewalDue.Of(certificate.RenewAt!.Value.ToUnixTimeSeconds(), certificate.Name))
        );
    }

    private static ControlPlaneNodeStatus? Status(Func<NodeReport?> check) => check()?.Node.Status;

    private static IReadOnlyList<ComponentStatus> Components(Func<NodeReport?> check) => Status(check)?.Components ?? [];
}
