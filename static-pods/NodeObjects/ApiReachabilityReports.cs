using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.NodeObjects;

/// <summary>Evaluates the agents' reports on whether they reach the cluster's API endpoint. Pure.</summary>
public static class ApiReachabilityReports
{
    /// <summary>The maximum number of nodes named in a message; a cluster may have thousands.</summary>
    private const int Named = 3;

    /// <summary>
    /// The nodes whose reports on the API endpoint's reachability count, ordered by name. Joining, leaving and silent nodes are excluded.
    /// Otherwise a lost node, which never reports, would block a change of the endpoint.
    /// </summary>
    public static IReadOnlyList<ControlPlaneNode> Reporting(IEnumerable<ControlPlaneNode> nodes, DateTimeOffset now) =>
        [
            .. nodes
                .Where(node => node is { Spec.Leave: not true, Status.LastGoodRevision: not null } && !AgentLiveness.IsSilent(node, now))
                .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal),
        ];

    /// <summary>A node's report on whether it reaches an API endpoint; null while it has no current one.</summary>
    public static ApiReachabilityStatus? Of(ControlPlaneNode node, string endpoint) =>
        AgentLiveness.OutdatedFacts(node).Contains(StatusFieldFreshness.Endpoints, StringComparer.Ordinal)
            ? null
            : node.Status?.Endpoints.FirstOrDefault(report => report.Endpoint == endpoint);

    /// <summary>Names the nodes that can't reach the endpoint, with the first one's error; null if none fails.</summary>
    public static string? Failures(IEnumerable<ControlPlaneNode> nodes, string endpoint) =>
        nodes.Where(node => Of(node, endpoint)?.Problem is not null).ToList() is [var first, ..] failing
            ? $"{Names(failing)} can't reach the API at {endpoint}: {Of(first, endpoint)!.Problem}"
            : null;

    public static string Names(IReadOnlyList<ControlPlaneNode> nodes) =>
        string.Join(", ", nodes.Take(Named).Select(node => node.Metadata.Name))
        + (nodes.Count > Named ? $" and {nodes.Count - Named} more" : "");
}
