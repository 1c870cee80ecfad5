using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Cluster.KubeProxy;

/// <summary>
/// Renders kube-proxy as a DaemonSet. Names, labels and mounts match kubeadm's, so it replaces an existing kubeadm DaemonSet and no node
/// ever runs two proxies.
/// </summary>
internal static class KubeProxyManifests
{
    public const string Name = ManifestsReference.KubeProxy;
    public const string Namespace = "kube-system";

    /// <summary>
    /// The annotation with a hash of the configuration, so that a change restarts every pod. It also marks the DaemonSet as cpctl's.
    /// </summary>
    public const string ConfigAnnotation = "cpctl.dev/config";

    /// <summary>
    /// The annotation with the API endpoint that kube-proxy uses. It repeats a value in kube-proxy's ConfigMap, which the operator has no
    /// permission to read. It is set on the DaemonSet instead of the pod template, so it restarts no pod.
    /// </summary>
    public const string EndpointAnnotation = "cpctl.dev/endpoint";

    /// <summary>The config volume's name. It differs from kubeadm's, as an apply can't change the type of an existing volume.</summary>
    private const string FilesVolume = "configuration";

    private const int HealthPort = 10256;

    /// <param name="spec">A validated spec with defaults applied, including <see cref="KubeProxyEnabledDefault"/>.</param>
    /// <param name="facts">The observed state of the cluster.</param>
    /// <returns>
    /// An empty set if cpctl runs no kube-proxy; null if the applied objects must stay unchanged because the API servers' versions are
    /// unknown.
    /// </returns>
    public static ManifestSet? Render(ControlPlaneSpec spec, KubeProxyRenderInputs facts)
    {
        if (spec.KubeProxy.Enabled != true)
            return new ManifestSet(Name, []);

        return KubeProxyVersion.Choose(spec.Version, facts) is { } version ? new ManifestSet(Name, Objects(spec, facts, version)) : null;
    }

    private static JsonObject[] Objects(ControlPlaneSpec spec, KubeProxyRenderInputs facts, string version)
    {
        var files = KubeProxyConfiguration.Files(spec, facts, ReleaseVersion.Parse(version));
        var hash = BuiltInManifestSets.Hash(files.ToJsonString());
        var daemonSet = DaemonSet(Image(spec, facts, version), hash, facts.Endpoint);
        var template = daemonSet["spec"]!["template"]!;
        template["spec"]!["volumes"]![0]!["downwardAPI"]!["items"] = BuiltInManifestSets.Embed(
            template,
            files,
            [.. files.Select(file => file.Key)]
        );
        template["spec"]!["containers"]![0]!["readinessProbe"] = Probe(spec.KubeProxy.Config?["healthzBindAddress"]?.ToString());
        return
        [
            new()
            {
                ["apiVersion"] = "v1",
                ["kind"] = "ServiceAccount",
                ["metadata"] = Metadata(),
            },
            RoleBinding(),
            new()
            {
                ["apiVersion"] = "v1",
                ["kind"] = "ConfigMap",
                ["metadata"] = Metadata(),
                ["data"] = files,
            },
            daemonSet,
        ];
    }

    /// <summary>The readiness probe. It must pass twice, because kube-proxy opens the port before it has written its rules.</summary>
    /// <param name="address">The healthzBindAddress of spec.kubeProxy.config; null for the default.</param>
    private static JsonObject Probe(string? address)
    {
        var bound = IPEndPoint.TryParse(address ?? "", out var parsed) ? parsed : new IPEndPoint(IPAddress.Any, 0);
        var request = new JsonObject { ["path"] = "/healthz", ["port"] = bound.Port == 0 ? HealthPort : bound.Port };
        if (!bound.Address.Equals(IPAddress.Any) && !bound.Address.Equals(IPAddress.IPv6Any))
            request["host"] = bound.Address.ToString();
        return new()
        {
            ["httpGet"] = request,
            ["periodSeconds"] = 3,
            ["timeoutSeconds"] = 5,
            ["successThreshold"] = 2,
            ["failureThreshold"] = 10,
        };
    }

    /// <summary>
    /// Chooses kube-proxy's image. A kube-proxy that lags behind spec.version keeps its current image, because the spec names only the new
    /// version's image.
    /// </summary>
    private static string Image(ControlPlaneSpec spec, KubeProxyRenderInputs facts, string version) =>
        version != spec.Version && version == facts.Running && facts.RunningImage is { } running
            ? running
            : Images.KubeProxy(spec, version);

    private static JsonObject RoleBinding() =>
        new()
        {
            ["apiVersion"] = "rbac.authorization.k8s.io/v1",
            ["kind"] = "ClusterRoleBinding",
            ["metadata"] = new JsonObject { ["name"] = "cpctl:kube-proxy" },
            ["roleRef"] = new JsonObject
            {
                ["apiGroup"] = "rbac.authorization.k8s.io",
                ["kind"] = "ClusterRole",
                ["name"] = "system:node-proxier",
            },
            ["subjects"] = new JsonArray(
                (JsonNode)
                    new JsonObject
                    {
                        ["kind"] = "ServiceAccount",
                        ["name"] = Name,
                        ["namespace"] = Namespace,
                    }
            ),
        };

    private static JsonObject DaemonSet(string image, string hash, string endpoint) =>
        new()
        {
            ["apiVersion"] = "apps/v1",
            ["kind"] = "DaemonSet",
            ["metadata"] = new JsonObject
            {
                ["name"] = Name,
                ["namespace"] = Namespace,
                ["labels"] = Labels(),
                ["annotations"] = new JsonObject { [EndpointAnnotation] = endpoint },
            },
            ["spec"] = new JsonObject
            {
                ["selector"] = new JsonObject { ["matchLabels"] = Labels() },

                // Restart a tenth of the pods at a time. Services keep working meanwhile, as kube-proxy's rules stay in the kernel.
                ["updateStrategy"] = new JsonObject
                {
                    ["type"] = "RollingUpdate",
                    ["rollingUpdate"] = new JsonObject { ["maxUnavailable"] = "10%" },
                },
                ["template"] = new JsonObject
                {
                    ["metadata"] = new JsonObject
                    {
                        ["labels"] = Labels(),
                        ["annotations"] = new JsonObject { [ConfigAnnotation] = hash },
                    },
                    ["spec"] = new JsonObject
                    {
                        ["containers"] = new JsonArray((JsonNode)Container(image)),
                        ["hostNetwork"] = true,
                        ["nodeSelector"] = new JsonObject { ["kubernetes.io/os"] = "linux" },
                        ["priorityClassName"] = "system-node-critical",
                        ["serviceAccountName"] = Name,
                        ["tolerations"] = new JsonArray((JsonNode)new JsonObject { ["operator"] = "Exists" }),
                        ["volumes"] = new JsonArray(
                            new JsonObject { ["name"] = FilesVolume, ["downwardAPI"] = new JsonObject() },
                            HostPath("xtables-lock", "/run/xtables.lock", "FileOrCreate"),
                            HostPath("lib-modules", "/lib/modules", "")
                        ),
                    },
                },
            },
        };

    private static JsonObject HostPath(string name, string path, string type) =>
        new()
        {
            ["name"] = name,
            ["hostPath"] = new JsonObject { ["path"] = path, ["type"] = type },
        };

    private static JsonObject Container(string image) =>
        new()
        {
            ["name"] = Name,
            ["image"] = image,
            ["imagePullPolicy"] = "IfNotPresent",
            ["command"] = JsonTree.Strings([
                $"/usr/local/bin/{Name}",
                $"--config={KubeProxyConfiguration.Directory}/{KubeProxyConfiguration.ConfigFile}",
                "--hostname-override=$(NODE_NAME)",
            ]),
            ["env"] = new JsonArray(
                (JsonNode)
                    new JsonObject
                    {
                        ["name"] = "NODE_NAME",
                        ["valueFrom"] = new JsonObject { ["fieldRef"] = new JsonObject { ["fieldPath"] = "spec.nodeName" } },
                    }
            ),

            // Run privileged, because kube-proxy sets kernel parameters, for which capabilities do not suffice.
            ["securityContext"] = new JsonObject { ["privileged"] = true },
            ["volumeMounts"] = new JsonArray(
                new JsonObject { ["name"] = FilesVolume, ["mountPath"] = KubeProxyConfiguration.Directory },
                new JsonObject { ["name"] = "xtables-lock", ["mountPath"] = "/run/xtables.lock" },
                new JsonObject
                {
                    ["name"] = "lib-modules",
                    ["mountPath"] = "/lib/modules",
                    ["readOnly"] = true,
                }
            ),
        };

    private static JsonObject Metadata() =>
        new()
        {
            ["name"] = Name,
            ["namespace"] = Namespace,
            ["labels"] = Labels(),
        };

    private static JsonObject Labels() => new() { ["k8s-app"] = Name };
}
