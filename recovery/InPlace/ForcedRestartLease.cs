using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Builds the leader-election Lease that forces the controller manager or scheduler to restart after an in-place restore. The Lease names a
/// holder that does not exist, so the current leader exits; any instance can acquire it once it expires. The restart clears caches: the
/// garbage collector would otherwise remember restored owners as deleted. Source: client-go's leaderelection.go.
/// </summary>
internal static class ForcedRestartLease
{
    /// <summary>The duration of the Lease: longer than the 10 s after which a leader that can't renew steps down.</summary>
    private const int Seconds = 15;

    public static IReadOnlyList<string> Components { get; } = [ComponentNames.ControllerManager, ComponentNames.Scheduler];

    public static string Key(string component) => WellKnownEtcdKeys.ComponentLeases + component;

    /// <summary>Encodes the Lease as JSON, which API servers read as well as protobuf.</summary>
    /// <param name="uid">A new UID.</param>
    public static byte[] Value(string component, Guid uid, DateTimeOffset now) =>
        Encoding.UTF8.GetBytes(
            new JsonObject
            {
                ["apiVersion"] = "coordination.k8s.io/v1",
                ["kind"] = "Lease",
                ["metadata"] = new JsonObject
                {
                    ["name"] = component,
                    ["namespace"] = "kube-system",
                    ["uid"] = uid.ToString(),
                    ["creationTimestamp"] = Rfc3339.Seconds(now),
                },
                ["spec"] = new JsonObject
                {
                    ["holderIdentity"] = "cpctl-restore",
                    ["leaseDurationSeconds"] = Seconds,
                    ["acquireTime"] = Rfc3339.Microseconds(now),
                    ["renewTime"] = Rfc3339.Microseconds(now),
                    ["leaseTransitions"] = 0,
                },
            }.ToJsonString() + "\n"
        );
}
