namespace Cpctl.Api.Contract.Resources;

/// <summary>Maps Kubernetes releases to CoreDNS versions and image paths.</summary>
public static class CoreDnsReleases
{
    public const string Component = "coredns";

    /// <summary>
    /// The CoreDNS image tags, each with the first Kubernetes minor version that uses it. Source: kubeadm's <c>CoreDNSVersion</c> in that
    /// version's first release.
    /// </summary>
    private static readonly (int SinceKubernetesMinor, string Tag)[] Tags =
    [
        (20, "1.7.0"),
        (21, "v1.8.0"),
        (22, "v1.8.4"),
        (23, "v1.8.6"),
        (25, "v1.9.3"),
        (27, "v1.10.1"),
        (29, "v1.11.1"),
        (31, "v1.11.3"),
        (33, "v1.12.0"),
        (34, "v1.12.1"),
        (35, "v1.13.1"),
        (36, "v1.14.2"),
        (37, "v1.14.6"),
    ];

    /// <param name="kubernetes">A version as vX.Y.Z. Any other text, which validation rejects, gets the oldest tag.</param>
    public static string TagFor(string kubernetes)
    {
        var minor = ReleaseVersion.TryParse(kubernetes)?.Minor ?? 0;
        return Array.FindLast(Tags, row => row.SinceKubernetesMinor <= minor).Tag ?? Tags[0].Tag;
    }

    /// <summary>
    /// Returns an image's path in a repository, following kubeadm. In registry.k8s.io and k8s.gcr.io, CoreDNS is at coredns/coredns, except
    /// for the oldest tag in <see cref="Tags"/>. Every other image, and CoreDNS in a mirror, is directly below the repository.
    /// </summary>
    /// <param name="repository">The value of spec.imageRepository.</param>
    /// <param name="component">A name such as kube-apiserver or coredns.</param>
    /// <param name="tag">The image's tag; null if unknown.</param>
    public static string PathOf(string repository, string component, string? tag = null) =>
        component == Component && repository is "registry.k8s.io" or "k8s.gcr.io" && tag != Tags[0].Tag
            ? $"{repository}/{Component}/{Component}"
            : $"{repository}/{component}";

    /// <summary>Returns the full name of the CoreDNS image for a Kubernetes release.</summary>
    public static string Image(string repository, string kubernetes) =>
        $"{PathOf(repository, Component, TagFor(kubernetes))}:{TagFor(kubernetes)}";
}
