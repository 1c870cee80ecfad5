using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Renders the manifest of a static pod. No pod declares ports: they have no effect on the host network, and the kubelet would reject the
/// second of two overlapping revisions that declare the same port ("Predicate NodePorts failed").
/// </summary>
internal static class StaticPodManifestRenderer
{
    public static string Render(StaticPodDefinition pod) =>
        Unquote(
            Yaml.Write(
                new JsonObject
                {
                    ["apiVersion"] = "v1",
                    ["kind"] = "Pod",
                    ["metadata"] = Metadata(pod),
                    ["spec"] = Spec(pod),
                }
            )
        );

    // Removes the quotes around the port placeholder, because the kubelet would read a quoted probe port as a port name.
    private static string Unquote(string yaml) =>
        yaml.Replace($"port: \"{NodePlaceholders.SlotPort}\"", $"port: {NodePlaceholders.SlotPort}", StringComparison.Ordinal)
            .Replace($"port: '{NodePlaceholders.SlotPort}'", $"port: {NodePlaceholders.SlotPort}", StringComparison.Ordinal);

    private static JsonObject Metadata(StaticPodDefinition pod)
    {
        var metadata = new JsonObject
        {
            ["name"] = pod.Name,
            ["namespace"] = pod.Namespace,
            ["labels"] = pod.Labels is { } labels
                ? new JsonObject(labels.Select(label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value)))
                : new JsonObject
                {
                    ["component"] = pod.Component,
                    ["tier"] = "control-plane",
                    [PodLabels.Component] = pod.Component,
                },
        };
        if (pod.Revision is { } revision)
            metadata["labels"]![PodLabels.Revision] = revision;

        if (pod.AgentFeature is { } feature)
            metadata["labels"]!["cpctl.dev/agent-feature"] = feature;

        if (pod.Trust is { } trust)
            metadata["annotations"] = new JsonObject { [RevisionKeys.Annotation] = trust };

        return metadata;
    }

    private static JsonObject Spec(StaticPodDefinition pod)
    {
        var spec = new JsonObject { ["hostNetwork"] = true };
        if (pod.DeadlineSeconds is { } deadline)
        {
            spec["restartPolicy"] = "Never";
            spec["activeDeadlineSeconds"] = deadline;
        }
        else
        {
            spec["priority"] = PodResources.Priority;
            spec["priorityClassName"] = "system-node-critical";
        }

        spec["terminationGracePeriodSeconds"] = Math.Max(pod.GracePeriodSeconds, pod.HookSeconds ?? 0);
        spec["securityContext"] = StaticPodSecurityContexts.Pod();
        spec["containers"] = new JsonArray { (JsonNode)Container(pod) };
        spec["volumes"] = new JsonArray([.. pod.Mounts.Select(Volume)]);
        return spec;
    }

    private static JsonObject Container(StaticPodDefinition pod)
    {
        var container = new JsonObject
        {
            ["name"] = pod.Container ?? pod.Component,
            ["image"] = pod.Image,
            ["imagePullPolicy"] = "IfNotPresent",
            ["command"] = JsonTree.Strings(pod.Command),
        };
        if (pod.Environment.Count > 0)
        {
            container["env"] = new JsonArray([
                .. pod.Environment.Select(variable => new JsonObject { ["name"] = variable.Key, ["value"] = variable.Value }),
            ]);
        }

        if (pod is { CpuRequest: { } cpu, MemoryRequest: { } memory })
            container["resources"] = PodResources.Requests(cpu, memory);
        container["securityContext"] = StaticPodSecurityContexts.Container(pod.Capabilities, pod.KeepsDefaultCapabilities, pod.User);
        AddProbe(container, "startupProbe", pod.Startup);
        AddProbe(container, "livenessProbe", pod.Liveness);
        AddProbe(container, "readinessProbe", pod.Readiness);
        if (pod.HookSeconds is not null)
            container["lifecycle"] = new JsonObject { ["preStop"] = Hook() };
        container["volumeMounts"] = new JsonArray([.. pod.Mounts.Select(Mount)]);
        return container;
    }

    private static JsonObject Hook() =>
        new()
        {
            ["httpGet"] = new JsonObject
            {
                ["host"] = "127.0.0.1",
                ["path"] = GracefulShutdown.HookPath,
                ["port"] = ComponentPorts.Agent,
            },
        };

    private static void AddProbe(JsonObject container, string kind, HttpProbe? probe)
    {
        if (probe is null)
            return;

        container[kind] = new JsonObject
        {
            ["failureThreshold"] = probe.FailureThreshold,
            ["httpGet"] = new JsonObject
            {
                ["host"] = probe.Host,
                ["path"] = probe.Path,
                ["port"] = PortValue(probe.Port),
                ["scheme"] = probe.Https ? "HTTPS" : "HTTP",
            },
            ["periodSeconds"] = probe.PeriodSeconds,
            ["timeoutSeconds"] = probe.TimeoutSeconds,
        };
    }

    private static JsonNode PortValue(string port) => int.TryParse(port, out var number) ? number : port;

    private static JsonNode Volume(HostMount mount) =>
        new JsonObject
        {
            ["name"] = mount.Name,
            ["hostPath"] = new JsonObject { ["path"] = mount.Path, ["type"] = mount.Type },
        };

    private static JsonNode Mount(HostMount mount)
    {
        var entry = new JsonObject { ["name"] = mount.Name, ["mountPath"] = mount.SeenAs ?? mount.Path };
        if (mount.ReadOnly)
            entry["readOnly"] = true;

        if (mount.FollowsHost)
            entry["mountPropagation"] = "HostToContainer";

        return entry;
    }
}
