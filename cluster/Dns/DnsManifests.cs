using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Cluster.Dns;

/// <summary>Renders the objects that run CoreDNS from the template coredns.yaml, the spec and the cluster's state.</summary>
internal static class DnsManifests
{
    /// <summary>
    /// The label with a hash of CoreDNS's image and configuration. The topology spread constraint counts only pods with the same value, so
    /// that old pods do not affect where a rollout places the new ones.
    /// </summary>
    public const string ConfigLabel = "cpctl.dev/config";

    private const string Template = "coredns.yaml";

    /// <summary>The uid of the user "nonroot" in the official CoreDNS images.</summary>
    private const int User = 65532;

    /// <summary>
    /// The Kubernetes minor version from which CoreDNS runs as non-root. At 1.24, version skew allows no kubelet older than 1.22, the first
    /// that lets a pod set the sysctl with which a non-root user can bind port 53.
    /// </summary>
    private const int NonRootSince = 24;

    private const int PolicyV1Since = 21;
    private const int UnhealthyEvictionSince = 27;

    private static readonly string[] ToleratedTaints = [NodeLabels.ControlPlane, NodeLabels.Master, "CriticalAddonsOnly"];

    /// <returns>CoreDNS's manifests; an empty set if cpctl runs no DNS; null while the API servers' versions are unknown.</returns>
    public static ManifestSet? Render(ControlPlaneSpec spec, DnsRenderInputs facts)
    {
        if (spec.Dns is not { } dns)
            return new ManifestSet(ManifestsReference.Dns, []);
        if (facts.ApiServers.Select(ReleaseVersion.TryParse).Min() is not { } version)
            return null;

        using var template = new StreamReader(typeof(DnsManifests).Assembly.GetManifestResourceStream(Template)!);
        var objects = ManifestParser.Read(Template, template.ReadToEnd());
        JsonObject Find(string kind) => objects.Single(obj => (string?)obj["kind"] == kind);

        var files = new JsonObject { ["Corefile"] = Corefile.Render(dns, spec.Networking.DnsDomain), ["ca.crt"] = facts.Authorities };
        Find("ConfigMap")["data"] = files;
        CompleteService(Find("Service")["spec"]!, [.. DnsAddresses.OfService(spec).Select(address => address.ToString())]);

        var image = Images.CoreDns(spec, $"v{version}");
        var deployment = Find("Deployment")["spec"]!;

        // Cap the replicas at the number of usable nodes. A further pod would stay pending, and the disruption budget would block drains.
        deployment["replicas"] = Math.Clamp(facts.Nodes.Count(CanRunPod), 1, dns.Replicas);
        CompletePod(deployment["template"]!, image, BuiltInManifestSets.Hash(image + files.ToJsonString()), version);
        var volumes = deployment["template"]!["spec"]!["volumes"]!;
        volumes[0]!["downwardAPI"]!["items"] = BuiltInManifestSets.Embed(deployment["template"]!, files, "Corefile");
        volumes[1]!["projected"]!["sources"]![1]!["downwardAPI"]!["items"] = BuiltInManifestSets.Embed(
            deployment["template"]!,
            files,
            "ca.crt"
        );

        var budget = Find("PodDisruptionBudget");
        if (version.Minor < PolicyV1Since)
            budget["apiVersion"] = "policy/v1beta1";
        if (version.Minor >= UnhealthyEvictionSince)
            budget["spec"]!["unhealthyPodEvictionPolicy"] = "AlwaysAllow";
        return new ManifestSet(ManifestsReference.Dns, objects);
    }

    /// <summary>
    /// Whether CoreDNS can be scheduled on the node. Kubernetes' own taints (cordoned, not ready) are ignored: otherwise a drain would
    /// lower the replica count, and the PodDisruptionBudget would stop protecting DNS.
    /// </summary>
    public static bool CanRunPod(KubeNode node) =>
        node.Metadata.Labels?.GetValueOrDefault("kubernetes.io/os") is null or "linux"
        && (node.Spec?.Taints ?? []).All(taint =>
            taint.Effect == "PreferNoSchedule"
            || taint.Key.StartsWith("node.kubernetes.io/", StringComparison.Ordinal)
            || ToleratedTaints.Contains(taint.Key, StringComparer.Ordinal)
        );

    private static void CompleteService(JsonNode service, string[] addresses)
    {
        service["clusterIP"] = addresses[0];
        if (addresses.Length == 1)
            return;
        service["clusterIPs"] = JsonTree.Strings(addresses);
        service["ipFamilyPolicy"] = "RequireDualStack";
    }

    private static void CompletePod(JsonNode template, string image, string hash, ReleaseVersion version)
    {
        var (pod, isNonRoot) = (template["spec"]!, version.Minor >= NonRootSince);
        template["metadata"]!["labels"]![ConfigLabel] = hash;
        pod["tolerations"] = new JsonArray([.. ToleratedTaints.Select(key => new JsonObject { ["key"] = key, ["operator"] = "Exists" })]);

        // Spread the pods, so that the second one waits for another node to join instead of starting on the first pod's node.
        pod["topologySpreadConstraints"] = new JsonArray(
            Spread("kubernetes.io/hostname", "DoNotSchedule", hash),
            Spread("topology.kubernetes.io/zone", "ScheduleAnyway", hash)
        );

        // Network policies refer to port 53, so CoreDNS listens there. Official images since 1.11 don't start without NET_BIND_SERVICE. In
        // other images the capability has no effect for a non-root user, so the sysctl is needed too.
        var container = pod["containers"]![0]!;
        container["image"] = image;
        container["securityContext"] = StaticPodSecurityContexts.Container(["NET_BIND_SERVICE"], user: isNonRoot ? User : 0);
        pod["securityContext"] = StaticPodSecurityContexts.Pod();
        if (isNonRoot)
        {
            JsonNode sysctl = new JsonObject { ["name"] = "net.ipv4.ip_unprivileged_port_start", ["value"] = $"{DnsAddresses.Port}" };
            pod["securityContext"]!["sysctls"] = new JsonArray(sysctl);
        }
    }

    private static JsonObject Spread(string topologyKey, string whenUnsatisfiable, string hash) =>
        new()
        {
            ["maxSkew"] = 1,
            ["topologyKey"] = topologyKey,
            ["whenUnsatisfiable"] = whenUnsatisfiable,
            ["labelSelector"] = new JsonObject { ["matchLabels"] = new JsonObject { [ConfigLabel] = hash } },
        };
}

/// <summary>The inputs for rendering CoreDNS besides the spec.</summary>
/// <param name="Authorities">The cluster's currently trusted CAs, as PEM.</param>
/// <param name="ApiServers">Versions of the API servers that run, as in v1.20.2; empty while they are not known.</param>
/// <param name="Nodes">All nodes of the cluster.</param>
internal sealed record DnsRenderInputs(string Authorities, IReadOnlyList<string> ApiServers, IReadOnlyList<KubeNode> Nodes);
