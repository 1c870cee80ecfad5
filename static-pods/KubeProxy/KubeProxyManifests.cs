using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Manifests;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.KubeProxy;

/// <summary>
/// kube-proxy as a DaemonSet. Names, labels and volumes are those of kubeadm's: in a cluster that has one already, this one takes its
/// place, and no node ever runs two.
/// </summary>
internal static class KubeProxyManifests
{
    public const string Name = ManifestsReference.KubeProxy;
    public const string Namespace = "kube-system";

    /// <summary>Changes with the configuration, and with it every pod. Nobody else's DaemonSet has it.</summary>
    public const string ConfigAnnotation = "cpctl.dev/config";

    /// <summary>
    /// The endpoint in the configuration, which the operator may not read. On the DaemonSet and not on its pods: it restarts none.
    /// </summary>
    public const string EndpointAnnotation = "cpctl.dev/endpoint";

    /// <param name="spec">With defaults applied, also that of <see cref="KubeProxyDefault"/>, and without problems.</param>
    /// <param name="facts">What runs.</param>
    /// <returns>
    /// A set without objects when cpctl runs none; null while what it has applied must stay as it is, because API servers' versions are not
    /// known.
    /// </returns>
    public static ManifestSet? Render(ControlPlaneSpec spec, KubeProxyFacts facts)
    {
        if (spec.KubeProxy.Enabled != true)
            return new ManifestSet(Name, []);

        return KubeProxyVersion.Choose(spec.Version, facts) is { } version ? new ManifestSet(Name, Objects(spec, facts, version)) : null;
    }

    private static JsonObject[] Objects(ControlPlaneSpec spec, KubeProxyFacts facts, string version)
    {
        var files = KubeProxyConfiguration.Files(spec, facts, ReleaseVersion.Parse(version));
        var hash = OwnSets.Hash(files.ToJsonString());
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
            DaemonSet(Image(spec, facts, version), hash, facts.Endpoint),
        ];
    }

    /// <summary>What lags behind the spec's version keeps the image that it has: the spec names only that of the next one.</summary>
    private static string Image(ControlPlaneSpec spec, KubeProxyFacts facts, string version) =>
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

                // Services go on while it starts anew: its rules stay.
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
                            new JsonObject
                            {
                                ["name"] = Name,
                                ["configMap"] = new JsonObject { ["name"] = Name },
                            },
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

            // It sets kernel parameters, for which capabilities do not suffice.
            ["securityContext"] = new JsonObject { ["privileged"] = true },
            ["volumeMounts"] = new JsonArray(
                new JsonObject { ["name"] = Name, ["mountPath"] = KubeProxyConfiguration.Directory },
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
