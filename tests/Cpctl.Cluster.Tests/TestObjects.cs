using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;

namespace Cpctl.Cluster.Tests;

/// <summary>Builds the objects that tests of several subjects need.</summary>
internal static class TestObjects
{
    public static Condition Condition(string type, string status, string? message = null, string? reason = null) =>
        new()
        {
            Type = type,
            Status = status,
            Message = message,
            Reason = reason,
        };

    public static EtcdMemberStatus Voter(string name, string id, bool isHealthy = true) =>
        new()
        {
            Name = name,
            Id = id,
            Healthy = isHealthy,
        };

    /// <summary>Inputs that know of no rollout and no versions.</summary>
    public static StatusInputs StatusInputsOf(ControlPlane cluster, IReadOnlyList<ControlPlaneNode> nodes, DateTimeOffset now) =>
        new()
        {
            ControlPlane = cluster,
            Nodes = nodes,
            Rollout = [],
            VersionOf = _ => null,
            Now = now,
        };
}
