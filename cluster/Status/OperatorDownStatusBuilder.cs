using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cluster.Status;

/// <summary>Builds the status to report when no operator renews the ControlPlane's status, which makes all of it stale.</summary>
public static class OperatorDownStatusBuilder
{
    /// <summary>Explains why no operator works, based on the operator states that the agents report.</summary>
    public static string Why(IEnumerable<ControlPlaneNode> nodes)
    {
        var told = nodes
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane && node.Status?.Operator is not null)
            .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .Select(node => (Name: node.Metadata.Name!, Operator: node.Status!.Operator!))
            .ToArray();
        var problems = string.Join(
            "; ",
            told.Where(one => one.Operator.Problem is not null)
                .GroupBy(one => one.Operator.Problem, StringComparer.Ordinal)
                .Select(same => $"{string.Join(", ", same.Select(one => one.Name))}: {same.Key}")
        );
        var leader = told.FirstOrDefault(one => one.Operator.Leads).Name;
        return (leader, problems) switch
        {
            (not null, { Length: > 0 }) => $"the operator on {leader} leads ({problems})",
            (not null, _) => $"the operator on {leader} leads and reports no problem",
            (_, { Length: > 0 }) => $"no operator leads ({problems})",
            _ => "no operator leads",
        };
    }

    /// <summary>
    /// Builds a patch that sets the Degraded condition to True, with <paramref name="why"/> in its message, and every other condition to
    /// Unknown. A condition whose status does not change keeps its transition time.
    /// </summary>
    /// <returns>A merge patch that fails if an operator writes meanwhile; null if the status already says this.</returns>
    public static JsonObject? Patch(ControlPlane controlPlane, string why, DateTimeOffset now)
    {
        var status = controlPlane.Status ?? new ControlPlaneStatus();
        var message = status.RenewedAt is { } at
            ? $"the status has not been renewed since {Rfc3339.Seconds(at)} by the operator on {status.RenewedBy}: {why}"
            : $"no operator renews the status: {why}";
        var degraded = ConditionResult.True(ConditionTypes.Degraded, ConditionReasons.OperatorSilent, message);
        if (status.Conditions.Any(condition => condition.Reason == ConditionReasons.OperatorSilent && condition.Message == message))
            return null;

        var others = status
            .Conditions.Where(condition => condition.Type != ConditionTypes.Degraded)
            .Select(condition => new ConditionResult(
                condition.Type,
                ConditionStatus.Unknown,
                ConditionReasons.OperatorSilent,
                "no operator is working; see condition Degraded"
            ));
        var after = new ControlPlaneStatus
        {
            Conditions =
            [
                .. others
                    .Append(degraded)
                    .Select(verdict =>
                        verdict.After(
                            status.Conditions.FirstOrDefault(condition => condition.Type == verdict.Type),
                            controlPlane.Metadata.Generation,
                            now
                        )
                    ),
            ],
        };
        return new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = controlPlane.Metadata.ResourceVersion },
            ["status"] = new JsonObject
            {
                ["conditions"] = JsonSerializer.SerializeToNode(after, ApiJson.Default.ControlPlaneStatus)!["conditions"]!.DeepClone(),
            },
        };
    }
}
