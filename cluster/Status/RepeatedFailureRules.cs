using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.Status;

/// <summary>Reports what keeps failing in agents and operators. Nodes that share an error share one problem. Pure.</summary>
internal static class RepeatedFailureRules
{
    /// <summary>The maximum number of failures in the Degraded condition. It is limited because every agent receives the status.</summary>
    private const int MostProblems = 8;

    private const int LongestText = 600;

    /// <param name="nodes">Control-plane nodes and workers. Nodes that have stopped reporting are skipped.</param>
    public static IEnumerable<(string Reason, string Message)> Problems(IEnumerable<ControlPlaneNode> nodes, DateTimeOffset now) =>
        Listed(nodes, now, areNotices: false);

    /// <summary>Lists the failures of non-essential background work.</summary>
    public static IEnumerable<(string Reason, string Message)> Notices(StatusInputs inputs) =>
        Listed(inputs.Nodes.Concat(inputs.Workers), inputs.Now, areNotices: true).Select(one => (NoticeReasons.UpkeepFailing, one.Message));

    private static IEnumerable<(string Reason, string Message)> Listed(
        IEnumerable<ControlPlaneNode> nodes,
        DateTimeOffset now,
        bool areNotices
    )
    {
        var groups = nodes
            .Where(node => node.Spec.Leave != true && AgentLiveness.DiagnosticsOf(node) is not null && !AgentLiveness.IsLate(node, now))
            .OrderBy(node => node.Spec.Role == NodeRoles.Worker)
            .ThenBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .SelectMany(node =>
                Of(node, "agent", node.Status!.Diagnostics!.Failures).Concat(Of(node, "operator", node.Status.Operator?.Failures))
            )
            .Where(one => one.Failure.IsNotice == areNotices)
            .GroupBy(one => (one.Process, one.Failure.Error))
            .ToList();
        var problems = groups.Take(MostProblems).Select(same => (Reason(same.First()), Message([.. same])));
        return groups.Count > MostProblems
            ? problems.Append((Reason(groups[MostProblems].First()), "more failures are in the status of the ControlPlaneNodes"))
            : problems;

        // Control-plane nodes are listed first, so the condition's reason is WorkerFailing only if nothing else is wrong.
        static string Reason(NodeFailure first) => first.IsWorker ? ConditionReasons.WorkerFailing : ConditionReasons.ActivityFailing;
    }

    private static IEnumerable<NodeFailure> Of(ControlPlaneNode node, string process, IEnumerable<FailingActivityStatus>? failures) =>
        (failures ?? []).Select(failure => new NodeFailure(node.Metadata.Name ?? "", node.Spec.Role == NodeRoles.Worker, process, failure));

    private static string Message(IReadOnlyList<NodeFailure> same)
    {
        var (_, _, process, first) = same[0];
        var nodes = NameList.Of(same.Select(one => one.Node).Distinct(StringComparer.Ordinal));
        var activities = NameList.Of(same.Select(one => one.Failure.Activity).Distinct(StringComparer.Ordinal));
        var since = same.Min(one => one.Failure.Since) is { } time ? $" since {Rfc3339.Seconds(time)}" : "";
        var remedy = first.Remedy?.TrimEnd('.')
            ?? $"{(first.IsNotice ? "" : "it is retried; ")}the log of cpctl-{process} on the node shows more";
        return $"the {process} on {nodes} reports a failure of {Shorten(activities)}{since}: {Shorten(first.Error)} ({Shorten(remedy)})";
    }

    /// <summary>Truncates and escapes an error text from a node's status, which is untrusted because each worker writes its own.</summary>
    public static string Shorten(string text) => EscapedText.OfLine(text.Length <= LongestText ? text : $"{text[..LongestText]}...");

    private sealed record NodeFailure(string Node, bool IsWorker, string Process, FailingActivityStatus Failure);
}
