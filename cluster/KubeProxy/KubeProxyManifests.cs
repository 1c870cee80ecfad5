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

    private const string Template = "kube-proxy.yaml";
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

    private static IReadOnlyList<JsonObject> Objects(ControlPlaneSpec spec, KubeProxyRenderInputs facts, string version)
    {
        var files = KubeProxyConfigRenderer.Files(spec, facts, ReleaseVersion.Parse(version));
        using var text = new StreamReader(typeof(KubeProxyManifests).Assembly.GetManifestResourceStream(Template)!);
        var objects = ManifestParser.Read(Template, text.ReadToEnd());
        var daemonSet = objects.Single(obj => (string?)obj["kind"] == "DaemonSet");
        daemonSet["metadata"]!["annotations"] = new JsonObject { [EndpointAnnotation] = facts.Endpoint };
        var template = daemonSet["spec"]!["template"]!;
        template["metadata"]!["annotations"] = new JsonObject { [ConfigAnnotation] = BuiltInManifestSets.Hash(files.ToJsonString()) };
        template["spec"]!["volumes"]![0]!["downwardAPI"]!["items"] = BuiltInManifestSets.Embed(
            template,
            files,
            [.. files.Select(file => file.Key)]
        );
        var container = template["spec"]!["containers"]![0]!;
        container["image"] = Image(spec, facts, version);
        container["readinessProbe"] = Probe(spec.KubeProxy.Config?["healthzBindAddress"]?.ToString());
        objects.Single(obj => (string?)obj["kind"] == "ConfigMap")["data"] = files;
        return objects;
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
        (version != spec.Version || spec.TrialVersion() is not null) && version == facts.Running && facts.RunningImage is { } running
            ? running
            : Images.KubeProxy(spec, version);
}
