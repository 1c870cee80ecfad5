using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>A spec change that no node can run, together with the change that corrects it.</summary>
/// <param name="Spec">A merge patch of the spec.</param>
/// <param name="Correction">Another one.</param>
/// <param name="Words">What the condition Degraded has to say.</param>
internal sealed record BadRevision(JsonObject Spec, JsonObject Correction, params string[] Words)
{
    public static BadRevision Of(string name) =>
        name switch
        {
            "flag" => new(
                Parse("""{"apiServer":{"extraArgs":{"audit-log-mode":"no-such-mode"}}}"""),
                // With a change that replaces every API server.
                Parse("""{"apiServer":{"extraArgs":{"audit-log-mode":null},"eventTTL":"2h"}}"""),
                "kube-apiserver",
                "exit code",
                "invalid audit log mode no-such-mode"
            ),
            "image" => new(
                Parse("""{"images":{"etcd":"localhost:1/none/etcd:0"}}"""),
                Parse("""{"images":{"etcd":null}}"""),
                "localhost:1/none/etcd:0 can't be pulled"
            ),
            "admission" => new(
                Parse(
                    """{"apiServer":{"admissionConfiguration":{"apiVersion":"apiserver.config.k8s.io/v1","kind":"AdmissionConfiguration","plugins":[{"name":"EventRateLimit","configuration":{"apiVersion":"eventratelimit.admission.k8s.io/v1alpha1","kind":"Configuration","limits":[]}}]},"enableAdmissionPlugins":["EventRateLimit"]}}"""
                ),
                Parse("""{"apiServer":{"admissionConfiguration":null,"enableAdmissionPlugins":null}}"""),
                "kube-apiserver",
                "exit code",
                "couldn't init admission plugin"
            ),
            "scheduler" => new(
                Parse("""{"scheduler":{"configuration":{"parallelism":-1}}}"""),
                Parse("""{"scheduler":{"configuration":null}}"""),
                "kube-scheduler",
                "exit code"
            ),
            // This kubelet is healthy but starts no pods. The correction includes a valid change of the kubelet.
            "kubelet" => new(
                Parse("""{"kubelet":{"resolvConf":"/no/such/resolv.conf"}}"""),
                Parse($$"""{"kubelet":{"resolvConf":"{{KubeletSettings.ResolvConf}}","maxPods":109} }"""),
                "kubelet",
                "does not start a pod"
            ),
            _ => throw new ArgumentOutOfRangeException(nameof(name), name, null),
        };

    private static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();
}
