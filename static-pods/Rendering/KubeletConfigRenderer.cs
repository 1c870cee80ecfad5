using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Renders the kubelet's configuration and arguments, with placeholders. On a control-plane node they are part of the revision; on a worker
/// the agent renders them itself.
/// </summary>
internal static class KubeletConfigRenderer
{
    private const string Taints = "registerWithTaints";

    /// <summary>Renders config.yaml and cpctl.env.</summary>
    /// <param name="facts">Supplies the cluster's CAs, whose change must restart the kubelet, and how it reaches the API.</param>
    /// <param name="pool">The overrides from the node's pool; null if there are none.</param>
    public static IReadOnlyList<RevisionFile> Render(
        ControlPlaneSpec spec,
        NodeRole role,
        ClusterRenderInputs facts,
        PoolKubelet? pool = null
    )
    {
        // Render for the kubelet's version, which may lag behind the spec's: a kubelet from an image is upgraded after the API servers.
        if (pool?.Program is { } program)
            spec = spec with { Version = $"v{program.Version}" };
        var configuration = JsonTree.Merge(Configuration(spec, role), pool?.Settings.Configuration);
        if (role == NodeRole.ControlPlane)
            GracefulShutdown.ReserveHandOver(configuration, spec);
        return
        [
            new(NodeFiles.Paths.KubeletConfigFile, ComponentNames.Kubelet, Yaml.Write(JsonTree.Canonical(ForRelease(configuration, spec)))),
            new(
                NodeFiles.Paths.KubeletEnvironmentFile,
                ComponentNames.Kubelet,
                KubeletArguments.Render(spec, (JsonArray?)configuration[Taints], facts, pool)
            ),
        ];
    }

    /// <summary>
    /// Adds resolvConf: with systemd-resolved, pods need other DNS servers than those in /etc/resolv.conf. This depends on the node, so it
    /// is not part of the revision.
    /// </summary>
    /// <param name="text">The text of config.yaml.</param>
    /// <param name="file">The node's resolver file; null to use the kubelet's default.</param>
    /// <returns>The unchanged text if spec.kubelet already sets resolvConf.</returns>
    internal static string WithResolver(string text, string? file) =>
        file is null || text.Split('\n').Any(line => line.StartsWith("resolvConf:", StringComparison.Ordinal))
            ? text
            : $"{text.TrimEnd('\n')}\nresolvConf: {file}\n";

    private static JsonObject Configuration(ControlPlaneSpec spec, NodeRole role)
    {
        var configuration = new JsonObject
        {
            ["apiVersion"] = "kubelet.config.k8s.io/v1beta1",
            ["kind"] = "KubeletConfiguration",
            ["authentication"] = new JsonObject
            {
                ["anonymous"] = new JsonObject { ["enabled"] = false },
                ["webhook"] = new JsonObject { ["enabled"] = true },
                ["x509"] = new JsonObject { ["clientCAFile"] = NodeFiles.ClusterAuthority },
            },
            ["authorization"] = new JsonObject { ["mode"] = "Webhook" },
            ["cgroupDriver"] = "systemd",
            ["clusterDNS"] = JsonTree.Strings([ServiceNetwork.ClusterDns(spec.Networking.ServiceSubnet)]),
            ["clusterDomain"] = spec.Networking.DnsDomain,
            ["readOnlyPort"] = 0,

            // Disable the kubelet's certificate rotation, because the agent renews those certificates. The kubelet reloads a renewed client
            // certificate by itself. For a renewed serving certificate, the agent restarts the kubelet if necessary.
            ["rotateCertificates"] = false,
            ["serverTLSBootstrap"] = false,
            ["staticPodPath"] = NodeFiles.Paths.ManifestsDirectory,
            ["tlsCertFile"] = Path.Combine(NodeFiles.Paths.KubeletPkiDirectory, "kubelet.crt"),
            ["tlsCipherSuites"] = JsonTree.Strings(CipherSuites.Names),
            ["tlsPrivateKeyFile"] = Path.Combine(NodeFiles.Paths.KubeletPkiDirectory, "kubelet.key"),
        };
        foreach (var (field, value) in KubernetesVersionTable.FixedFields(ComponentNames.Kubelet, ReleaseVersion.Parse(spec.Version)))
            configuration[field] = value;

        if (role == NodeRole.ControlPlane)
        {
            configuration[Taints] = new JsonArray
            {
                (JsonNode)
                    new JsonObject { ["key"] = NodeLabels.ControlPlane, ["effect"] = "NoSchedule" },
            };
        }

        if (spec.ApiServer.FeatureGates.Count > 0)
        {
            configuration["featureGates"] = new JsonObject(
                FeatureGates.Ordered(spec).Select(gate => KeyValuePair.Create(gate.Key, (JsonNode?)gate.Value))
            );
        }

        return JsonTree.Merge(configuration, spec.Kubelet?.Configuration);
    }

    /// <summary>Removes the fields that this release does not know yet or accepts only as flags.</summary>
    private static JsonObject ForRelease(JsonObject configuration, ControlPlaneSpec spec)
    {
        var version = ReleaseVersion.Parse(spec.Version);
        var known = ComponentConfigVersionFilter.ForRelease(configuration, version);
        foreach (var field in configuration.Select(field => field.Key))
        {
            if (!KubernetesVersionTable.Takes(ComponentNames.Kubelet, SettingKind.ConfigField, field, version))
                known.Remove(field);
        }

        return known;
    }
}
