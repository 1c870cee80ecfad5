using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Nodes;

namespace Cpctl.StaticPods.ClusterEndpoint;

/// <summary>Reads what agents report of endpoints. Pure.</summary>
internal static class EndpointReports
{
    /// <summary>Nodes in a message: there may be thousands.</summary>
    private const int Named = 3;

    /// <summary>
    /// The nodes that count, by name: not those that join, leave or are silent. A cluster must be able to move away from a lost node.
    /// </summary>
    public static IReadOnlyList<ControlPlaneNode> Reporting(IEnumerable<ControlPlaneNode> nodes, DateTimeOffset now) =>
        [
            .. nodes
                .Where(node => node is { Spec.Leave: not true, Status.LastGoodRevision: not null } && !AgentLiveness.IsSilent(node, now))
                .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal),
        ];

    /// <summary>Null while the node has no result for the endpoint.</summary>
    public static EndpointStatus? Of(ControlPlaneNode node, string endpoint) =>
        node.Status?.Endpoints.FirstOrDefault(report => report.Endpoint == endpoint);

    /// <summary>Which nodes fail, and why the first one does; null when none does.</summary>
    public static string? Failures(IEnumerable<ControlPlaneNode> nodes, string endpoint) =>
        nodes.Where(node => Of(node, endpoint)?.Problem is not null).ToList() is [var first, ..] failing
            ? $"{Names(failing)} can't reach the API at {endpoint}: {Of(first, endpoint)!.Problem}"
            : null;

    public static string Names(IReadOnlyList<ControlPlaneNode> nodes) =>
        string.Join(", ", nodes.Take(Named).Select(node => node.Metadata.Name))
        + (nodes.Count > Named ? $" and {nodes.Count - Named} more" : "");
}
