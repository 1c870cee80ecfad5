using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Rejects fields of spec.kubelet that cpctl sets, and values that would break its health checks or let anyone run code on the node.
/// </summary>
internal static class KubeletFieldRules
{
    private const string Pods = "cpctl manages static pods and the kubelet's certificates";
    private const string Strangers = "anyone who reaches the node's port could read everything and run commands there";
    private const string Watched = "the node's agent uses it to check the kubelet after a configuration change";

    /// <summary>
    /// containerd's default socket, the only value accepted in <c>spec.kubelet.containerRuntimeEndpoint</c>. Users set the socket for each
    /// node with --cri-socket instead; this value is allowed so that existing specs stay valid.
    /// </summary>
    private const string UsualRuntime = "unix://" + RuntimeSockets.Containerd;

    private static readonly (string Field, string Why)[] Owned =
    [
        ("staticPodPath", Pods),
        ("staticPodURL", "pods from another source would run on the node as root, unknown to the cluster"),
        ("staticPodURLHeader", "pods from another source would run on the node as root, unknown to the cluster"),
        ("tlsCertFile", Pods),
        ("tlsPrivateKeyFile", Pods),
        ("rotateCertificates", Pods),
        ("serverTLSBootstrap", Pods),
        ("authentication.x509", "the kubelet identifies API servers by the cluster CA"),
    ];

    private static readonly (string Field, string Why, string Remedy, Func<JsonNode?, bool> IsRefused)[] Values =
    [
        ("authentication", Strangers, "Set only the fields that you need.", value => value is null),
        ("authentication.anonymous.enabled", Strangers, "Remove it: cpctl sets false.", value => value?.ToString() != "false"),
        ("authorization.mode", Strangers, "Remove it: cpctl sets Webhook.", value => value?.ToString() != "Webhook"),
        (
            "containerRuntimeEndpoint",
            "it is a setting of each node",
            "Remove it, and use --cri-socket of `cpctl bootstrap` and `cpctl join`.",
            value => value?.ToString() != UsualRuntime
        ),
        ("readOnlyPort", "it answers everybody, without authentication", "Remove it: cpctl sets 0.", value => value?.ToString() != "0"),
        ("healthzPort", Watched, "Write a port, or remove it.", value => value?.ToString() == "0"),
        ("healthzBindAddress", Watched, "Write 127.0.0.1, or remove it.", value =>
            value?.ToString() is not ("127.0.0.1" or "0.0.0.0" or "::")
        ),
        ("enableServer", "API servers ask the kubelet for logs, and the node's health", "Remove it.", value => value?.ToString() != "true"),
    ];

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        foreach (var (field, why) in Owned)
        {
            if (ConfigFieldLookup.TryFind(spec.Kubelet?.Configuration, field, out _))
                yield return new ConfigProblem($"spec.kubelet.{field}", "is set by cpctl", why, "Remove it.");
        }

        foreach (var (field, why, remedy, isRefused) in Values)
        {
            if (ConfigFieldLookup.TryFind(spec.Kubelet?.Configuration, field, out var value) && isRefused(value))
                yield return new ConfigProblem($"spec.kubelet.{field}", $"can't be {SchemaDescriber.Found(value)}", why, remedy);
        }
    }
}
