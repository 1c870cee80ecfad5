using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.Endpoint;

/// <summary>
/// Decides whether nodes reach the API at the current endpoint, on which users and joining nodes depend. An unreachable endpoint does not
/// degrade the control plane: nodes reach the API through their own loopback proxies, so upgrades and rotations can continue.
/// </summary>
/// <param name="listNodes">Lists all nodes, including workers.</param>
public sealed class EndpointReachableRule(Func<IReadOnlyList<ControlPlaneNode>> listNodes) : IConditionRule
{
    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now)
    {
        const string type = ConditionTypes.EndpointReachable;
        var endpoint = controlPlane.Endpoint ?? "";
        var nodes = listNodes();
        var tried = ApiReachabilityReports
            .Reporting(nodes, now)
            .Where(node => ApiReachabilityReports.Of(node, endpoint) is not null)
            .ToList();
        if (tried.Count == 0)
            return new ConditionResult(type, ConditionStatus.Unknown, ConditionReasons.Starting, "no node has tried the endpoint yet");
        if (ApiReachabilityReports.Failures(tried, endpoint) is not { } failures)
        {
            return ConditionResult.True(
                type,
                ConditionReasons.AsExpected,
                $"{tried.Count} of {nodes.Count} nodes reach the API at {endpoint}"
            );
        }

        var isPartial = tried.Exists(node => ApiReachabilityReports.Of(node, endpoint)!.Problem is null);
        return ConditionResult.False(type, isPartial ? ConditionReasons.PartlyUnreachable : ConditionReasons.Unreachable, failures);
    }
}
