using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Builds the patches that set and clear <see cref="ControlPlaneNodeStatus.Duplicate"/>, which reports a second machine with the node's
/// identity. They touch nothing that the node's own agent reports.
/// </summary>
public static class DuplicateNodePatchBuilder
{
    public static JsonObject Seen(string address, DateTimeOffset now, string? bootId = null, string? problem = null) =>
        Of(
            new JsonObject
            {
                ["address"] = address,
                ["bootId"] = bootId,
                ["problem"] = problem,
                ["seenAt"] = Rfc3339.Seconds(now),
            }
        );

    public static JsonObject Gone() => Of(null);

    private static JsonObject Of(JsonObject? duplicate) => new() { ["status"] = new JsonObject { ["duplicate"] = duplicate } };
}
