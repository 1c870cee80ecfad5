using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>The image of each component: the spec's override, or a name derived from the repository and version.</summary>
public static class Images
{
    public static string ApiServer(ControlPlaneSpec spec) => spec.Images.ApiServer ?? Kubernetes(spec, ComponentNames.ApiServer);

    public static string ControllerManager(ControlPlaneSpec spec) =>
        spec.Images.ControllerManager ?? Kubernetes(spec, ComponentNames.ControllerManager);

    public static string Scheduler(ControlPlaneSpec spec) => spec.Images.Scheduler ?? Kubernetes(spec, ComponentNames.Scheduler);

    public static string Etcd(ControlPlaneSpec spec) => spec.Images.Etcd ?? $"{spec.ImageRepository}/etcd:{spec.EtcdVersion}";

    /// <param name="spec">The spec. Its kube-proxy image applies only to spec.version; other versions come from imageRepository.</param>
    /// <param name="version">kube-proxy's version, which may lag behind the spec's.</param>
    public static string KubeProxy(ControlPlaneSpec spec, string version) =>
        version == spec.Version && spec.Images.KubeProxy is { } image ? image : $"{spec.ImageRepository}/kube-proxy:{version}";

    /// <param name="spec">The spec, which may override CoreDNS's image.</param>
    /// <param name="kubernetes">The Kubernetes release that selects CoreDNS's version; it may lag behind the spec's.</param>
    public static string CoreDns(ControlPlaneSpec spec, string kubernetes) =>
        spec.Images.CoreDNS ?? CoreDnsReleases.Image(spec.ImageRepository, kubernetes);

    /// <summary>The images of kube-proxy and CoreDNS, if cpctl manages them.</summary>
    public static IEnumerable<string> OfAddOns(ControlPlaneSpec spec)
    {
        if (spec.KubeProxy.Enabled == true)
            yield return KubeProxy(spec, spec.Version);
        if (spec.Dns is not null)
            yield return CoreDns(spec, spec.Version);
    }

    /// <summary>The image that holds the kubelet.</summary>
    /// <param name="spec">Supplies the repository and version.</param>
    /// <param name="source">The kubelet's source, which may name another image.</param>
    public static string Kubelet(ControlPlaneSpec spec, KubeletSourceSpec source) =>
        source.Image ?? $"{spec.ImageRepository}/kubelet:{spec.KubeletTag() ?? spec.Version}";

    /// <summary>The image of agent and operator.</summary>
    public static string Cpctl(ControlPlaneSpec spec, ClusterRenderInputs facts) => spec.Images.Cpctl ?? facts.CpctlImage;

    /// <summary>The image of agent and operator in a revision; null when it has none.</summary>
    public static string? OfAgent(Revision revision) =>
        revision.Content.Files.FirstOrDefault(file => file.Component == ComponentNames.Agent) is { } manifest
            ? PodStartRequirements.Read(manifest.Text).Images.FirstOrDefault(image => image.Length > 0)
            : null;

    /// <summary>The images that a pod's manifest names.</summary>
    /// <exception cref="InvalidDataException">The text is not a pod manifest.</exception>
    public static IReadOnlyList<string> InManifest(string manifest) => PodStartRequirements.Read(manifest).Images;

    /// <summary>The distinct images that a control-plane node needs. They are pulled before anything is changed.</summary>
    public static IReadOnlyList<string> All(ControlPlaneSpec spec, ClusterRenderInputs facts) =>
        [
            .. new[] { Etcd(spec), ApiServer(spec), ControllerManager(spec), Scheduler(spec) }
                .Concat(OfAddOns(spec))
                .Concat(spec.Kubelet?.Source is { IsImage: true } source ? [Kubelet(spec, source)] : Array.Empty<string>())
                .Append(Cpctl(spec, facts))
                .Distinct(StringComparer.Ordinal),
        ];

    private static string Kubernetes(ControlPlaneSpec spec, string component) => $"{spec.ImageRepository}/{component}:{spec.BinaryVersion}";
}
