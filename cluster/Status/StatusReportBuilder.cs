using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Builds the report of <c>cpctl status</c> from the API's or an agent's data. It normally takes the problems from the ControlPlane's
/// conditions. If no operator keeps those up to date, it applies the operator's rules to the nodes itself. Pure.
/// </summary>
public static class StatusReportBuilder
{
    /// <summary>
    /// How long the API endpoint must be reported as unreachable before the status shows a problem. After a short API outage, nodes report
    /// outdated failures until their next probe, and this delay hides them. After a long outage, agents omit such failures themselves.
    /// </summary>
    private static readonly TimeSpan EndpointGrace = TimeSpan.FromSeconds(15);

    /// <param name="nodes">All nodes.</param>
    /// <param name="now">This machine's time.</param>
    /// <param name="silence">Why no operator renews the status; null when one does.</param>
    /// <param name="local">The report of the agent on this machine; null if there is none.</param>
    public static StatusReport OfCluster(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        DateTimeOffset now,
        string? silence = null,
        NodeReport? local = null
    )
    {
        var reports = ReportsOf(local).Where(report => silence is not null || ApiRejectionClassifier.InText(report) is not null).ToList();
        var cause = LeaseCrashHint.Cause([silence, .. reports, .. nodes.Select(node => node.Status?.Operator?.Problem)]);
        var members = controlPlane.Status?.Etcd?.Members ?? [];
        var summaries = nodes
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
            .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .Select(node => Summarise(node, members, IsUnknown(controlPlane, node)))
            .ToList();
        var conditions = controlPlane.Status?.Conditions ?? [];
        var degraded = conditions.FirstOrDefault(condition => condition is { Type: ConditionTypes.Degraded, Status: ConditionStatus.True });
        var problems = conditions
            .Where(condition => condition == degraded || !IsPartOf(condition, degraded))
            .Select(condition => ProblemOf(condition, silence is not null, now))
            .OfType<string>()
            .Concat(silence is null && controlPlane.Status is not null ? [] : NodeProblemRules.Judge(controlPlane, nodes, now, cause))
            .ToList();
        problems.InsertRange(0, reports);
        if (silence is not null)
            problems.Insert(0, silence);
        problems.AddRange(OperatorProblems(nodes).Except(problems, StringComparer.Ordinal));
        if (controlPlane.Status is null)
            problems.Insert(0, "no operator has reported the state of this control plane yet");
        return new StatusReport
        {
            Source = StatusSource.Api,
            Health = problems.Count == 0 ? ClusterHealthState.Healthy : ClusterHealthState.Degraded,
            Problems = problems,
            Notices = [.. (controlPlane.Status?.Notices ?? []).Select(notice => notice.Message)],
            Cluster = new ClusterSummary(
                controlPlane.Spec.ClusterName,
                controlPlane.Endpoint,
                controlPlane.Spec.Version,
                controlPlane.Status?.Version,
                controlPlane.Status?.LatestRevision,
                controlPlane.Status is null ? null : RolloutReportBuilder.PendingGeneration(controlPlane)
            ),
            RenewedAt = controlPlane.Status?.RenewedAt,
            RenewedBy = controlPlane.Status?.RenewedBy,
            Conditions = conditions,
            Nodes = summaries,
            Etcd = controlPlane.Status?.Etcd,
            Gate = controlPlane.Status?.Gate,
            SoonestCertificateExpiry = controlPlane.Status?.SoonestCertificateExpiry ?? Soonest(summaries),
            Rotation = controlPlane.Status?.Rotation is { CompletedAt: null } rotation ? rotation : null,
            Upgrade = controlPlane.Status?.Upgrade,
        };
    }

    /// <summary>Builds the report from one node's agent while the API is down; it is always degraded.</summary>
    public static StatusReport OfNode(NodeReport report, string apiFault)
    {
        var summary = Summarise(report.Node, report.Etcd?.Members ?? [], isUnknown: false);
        var problems = new List<string> { $"the API server does not answer: {apiFault}" };
        problems.AddRange(
            ReportsOf(report)
                .Where(problem => ApiRejectionClassifier.InText(problem) is not null)
                .Union(OperatorProblems([report.Node]), StringComparer.Ordinal)
        );
        if (report.Waiting is { } waiting)
            problems.Add($"{summary.Name}: its agent waits: {waiting}");
        problems.AddRange(
            NodeProblemRules.Judge(
                new ControlPlane { Status = new ControlPlaneStatus { Etcd = report.Etcd } },
                [report.Node],
                report.Time,
                LeaseCrashHint.Cause([apiFault, .. ReportsOf(report)])
            )
        );
        problems.AddRange(EtcdProblemRules.Problems(report.Etcd, nodes: null).Select(ProblemRemediationHints.Complete));
        return new StatusReport
        {
            Source = StatusSource.Agent,
            Health = ClusterHealthState.Degraded,
            Problems = problems,
            Nodes = [summary],
            Etcd = report.Etcd,
            SoonestCertificateExpiry = summary.SoonestCertificateExpiry,
        };
    }

    /// <summary>
    /// Whether the status that a node reported is too old to trust. Clock skew can make its timestamps look old, so this also requires that
    /// the operator, which knows when the heartbeats arrived, lists the node as not ready.
    /// </summary>
    private static bool IsUnknown(ControlPlane controlPlane, ControlPlaneNode node) =>
        controlPlane.Status is { RenewedAt: { } renewed } status
        && !AgentLiveness.IsObserved(node, renewed)
        && status.Nodes.Any(judged => judged.Name == node.Metadata.Name && !judged.Ready);

    private static NodeSummary Summarise(ControlPlaneNode node, IReadOnlyList<EtcdMemberStatus> members, bool isUnknown)
    {
        var status = node.Status ?? new ControlPlaneNodeStatus();
        var member = members.FirstOrDefault(candidate => candidate.Name == node.Metadata.Name);
        return new NodeSummary
        {
            Name = node.Metadata.Name ?? "",
            Role = node.Spec.Role,
            Ip = node.Spec.Ip,
            Ready =
                !isUnknown
                && node.Status is not null
                && status.CurrentRevision == node.Spec.TargetRevision
                && status.Components.All(component => component.Ready),
            TargetRevision = node.Spec.TargetRevision,
            CurrentRevision = status.CurrentRevision,
            FailedRevision = status.FailedRevision,
            FailureReason = status.FailureReason,
            Phase = status.Phase,
            Etcd =
                member is null ? (status.Etcd?.MemberId is null ? null : "member")
                : member.IsLearner ? "learner"
                : member.IsLeader ? "leader"
                : "voter",
            HasVirtualIP = status.VirtualIP?.Held,
            Components = status.Components,
            SoonestCertificateExpiry = status.Certificates.Count == 0 ? null : status.Certificates.Min(certificate => certificate.NotAfter),
            AgentVersion = status.AgentVersion,
            LastHeartbeat = status.LastHeartbeat,
            ObservedAt = AgentLiveness.DiagnosticsOf(node)?.ObservedAt,
        };
    }

    private static string? ProblemOf(Condition condition, bool isStale, DateTimeOffset now)
    {
        var told = (condition.Type, condition.Status) switch
        {
            ("Available", not ConditionStatus.True) => $"not available: {Text(condition)}",
            ("SpecValid", ConditionStatus.False) => $"the spec is invalid: {Text(condition)}",
            ("ManifestsApplied", ConditionStatus.False) => $"manifests are not applied: {Text(condition)}",
            ("ManifestsApplied", _) when condition.Reason == ConditionReasons.NoPods =>
                $"manifests without running pods: {Text(condition)}",
            (ConditionTypes.DataPlaneReady, ConditionStatus.False) => Text(condition),
            ("NodePoolsApplied", ConditionStatus.False) => $"node pools are not applied: {Text(condition)}",
            ("RolloutsComplete", _) when condition.Reason == ConditionReasons.ChangeFailed => $"a change failed: {Text(condition)}",
            ("EtcdConsistent", ConditionStatus.False) => $"etcd's members differ: {Text(condition)}",
            ("EtcdConsistent", _) when condition.Reason == ConditionReasons.ComparisonOutdated => Text(condition),
            ("EndpointReachable", _)
                when condition.Reason == ConditionReasons.Unreachable && now - condition.LastTransitionTime > EndpointGrace => Text(
                condition
            ),
            ("Degraded", ConditionStatus.True) => $"degraded: {Text(condition)}",
            _ => null,
        };

        // Label stale conditions as such, except OperatorSilent: an agent writes that one precisely when no operator renews the status.
        return told is not null && isStale && condition.Reason != ConditionReasons.OperatorSilent
            ? $"at the last renewal of the status: {told}"
            : told;
    }

    /// <summary>Whether Degraded already contains the condition's message, which would otherwise be shown twice.</summary>
    private static bool IsPartOf(Condition condition, Condition? degraded) =>
        condition.Message is { Length: > 0 } message && degraded?.Message?.Contains(message, StringComparison.Ordinal) == true;

    /// <summary>The problems of this machine's agent and operator, which they may have been unable to report to the API.</summary>
    private static IEnumerable<string> ReportsOf(NodeReport? report) =>
        report is null
            ? []
            : (
                report.ApiProblem is { } refusal
                    ? [$"{report.Node.Metadata.Name}: its agent can't report to the API server: {refusal}"]
                    : Array.Empty<string>()
            ).Concat(OperatorProblems([report.Node]));

    private static string Text(Condition condition) =>
        condition.Message is { Length: > 0 } message ? message : condition.Reason ?? "no reason given";

    private static IEnumerable<string> OperatorProblems(IEnumerable<ControlPlaneNode> nodes) =>
        nodes
            .Where(node => node.Status?.Operator?.Problem is not null)
            .Select(node => $"{node.Metadata.Name}: its operator: {node.Status!.Operator!.Problem}");

    private static DateTimeOffset? Soonest(IEnumerable<NodeSummary> nodes) => nodes.Min(node => node.SoonestCertificateExpiry);
}
