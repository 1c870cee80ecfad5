using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Updates.Releases;

/// <summary>An image of a release. Clusters find it at spec.imageRepository/COMPONENT:TAG.</summary>
/// <param name="Component">One of <see cref="Components"/>.</param>
/// <param name="Tag">Its version.</param>
/// <param name="Pin">The digest that the release demands; null for whatever has the tag.</param>
internal sealed record ReleaseImage(string Component, string Tag, string? Pin)
{
    public const string OfCpctl = "cpctl";

    /// <summary>Those whose images a release may pin.</summary>
    public static IReadOnlyList<string> Components { get; } =
    ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", OfCpctl];

    /// <summary>Many clusters run without it, so a registry need not have it.</summary>
    public bool IsOptional => Pin is null && Component is "kube-proxy" or "kubelet";

    public static IEnumerable<ReleaseImage> Of(Release release) =>
        from component in Components
        let tag = component switch
        {
            "etcd" => release.Etcd,
            OfCpctl => release.Cpctl,
            _ => release.Kubernetes,
        }
        where tag is not null
        let pin = release.Images.FirstOrDefault(image => image.StartsWith(component + "@", StringComparison.Ordinal))
        select new ReleaseImage(component, tag, pin?[(component.Length + 1)..]);
}
