using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Endpoint;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Finds API servers that other control-plane nodes can't reach. Skips a server that its own agent reports as unready, because another
/// status rule reports it, unless cpctl is changing that node. Does no I/O.
/// </summary>
internal static class ApiServerReachabilityCheck
{
    /// <summary>
    /// How long an API server must be unreachable before that is reported. This is longer than other nodes take to notice that a server is
    /// back, so their outdated reports raise no alarm.
    /// </summary>
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(20);

    public static IEnumerable<TimedFinding> Of(ObservedCluster cluster) =>
        from server in cluster
            .Running(ComponentNames.ApiServer)
            .Concat(cluster.Serving.Where(node => cluster.IsChanging(node.Metadata.Name)))
        let endpoint = PeerApiServerMonitor.EndpointOf(server.Spec.Ip)
        let failures = (
            from node in cluster.Reporting
            from report in node.Status?.UnreachableApiServers ?? []
            where report.Endpoint == endpoint
            select (Node: node.Metadata.Name, report.Problem)
        ).ToList()
        where failures.Count > 0
        let change = cluster.IsChanging(server.Metadata.Name) ? "the node is being changed, see `cpctl rollout status`; " : ""
        select new TimedFinding(
            $"api/{server.Metadata.Name}",
            ConditionReasons.ApiServerUnreachable,
            $"the API server of {server.Metadata.Name} ({endpoint}) can't be reached from "
                + $"{string.Join(", ", failures.Select(failure => failure.Node))}: {TimedFinding.Quote(null, failures[0].Problem)} "
                + $"({change}{Remedy(failures[0].Problem, server.Metadata.Name)})",
            ReportAfter + cluster.GraceOf(server.Metadata.Name)
        );

    private static string Remedy(string? problem, string? node) =>
        problem switch
        {
            ApiEndpointProbe.Untrusted or ApiEndpointProbe.NameMissing =>
                "check that no proxy or other machine answers at this address, and check the certificates with `cpctl certs list`",
            _ when problem?.StartsWith("/readyz", StringComparison.Ordinal) == true => $"the log of kube-apiserver on {node} shows why",
            _ => $"if {node} is up, check the route and open TCP port 6443 in its firewall",
        };
}
