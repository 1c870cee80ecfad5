using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Releases;

/// <summary>An image of a release. Clusters find it at spec.imageRepository/COMPONENT:TAG.</summary>
/// <param name="Component">One of <see cref="Components"/> or <see cref="Addons"/>.</param>
/// <param name="Tag">Its version.</param>
/// <param name="Pin">The digest that the release requires; null to accept any image with the tag.</param>
internal sealed record ReleaseImage(string Component, string Tag, string? Pin)
{
    public const string OfCpctl = "cpctl";

    /// <summary>The components whose images a release may pin.</summary>
    public static IReadOnlyList<string> Components { get; } =
    ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", OfCpctl];

    /// <summary>The components that a release pins in <see cref="Release.AddonImages"/>.</summary>
    public static IReadOnlyList<string> Addons { get; } = [CoreDnsReleases.Component];

    /// <summary>Whether a registry may lack the image, because many clusters run without this component.</summary>
    public bool IsOptional => Pin is null && Component is "kube-proxy" or "kubelet" or CoreDnsReleases.Component;

    /// <summary>COMPONENT@sha256:… of every image that the release pins.</summary>
    public static IReadOnlyList<string> Pins(Release release) => [.. release.Images, .. release.AddonImages ?? []];

    /// <summary>
    /// Returns the release with the given image digests (COMPONENT@sha256:…), split into component images and add-on images.
    /// </summary>
    public static Release WithPins(Release release, IEnumerable<string> pins)
    {
        var isAddon = pins.ToLookup(pin => Addons.Contains(pin.Split('@')[0], StringComparer.Ordinal));
        return release with { Images = [.. isAddon[false]], AddonImages = isAddon.Contains(true) ? [.. isAddon[true]] : null };
    }

    public static IEnumerable<ReleaseImage> Of(Release release) =>
        from component in Components.Concat(Addons)
        let tag = component switch
        {
            "etcd" => release.Etcd,
            OfCpctl => release.Cpctl,
            CoreDnsReleases.Component => CoreDnsReleases.TagFor(release.Kubernetes),
            _ => release.Kubernetes,
        }
        where tag is not null
        let pin = Pins(release).FirstOrDefault(image => image.StartsWith(component + "@", StringComparison.Ordinal))
        select new ReleaseImage(component, tag, pin?[(component.Length + 1)..]);
}
