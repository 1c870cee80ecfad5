namespace Cpctl.Api.Contract.Resources;

/// <summary>Which CoreDNS belongs to which Kubernetes, and where registries keep it.</summary>
public static class CoreDnsReleases
{
    public const string Component = "coredns";

    /// <summary>The tag for a Kubernetes minor and all after it. Source: kubeadm's CoreDNSVersion in the minor's first release.</summary>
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

    /// <param name="kubernetes">vX.Y.Z. Rules refuse anything else; until they do, the oldest row answers.</param>
    public static string TagFor(string kubernetes)
    {
        var minor = ReleaseVersion.TryParse(kubernetes)?.Minor ?? 0;
        return Array.FindLast(Tags, row => row.SinceKubernetesMinor <= minor).Tag ?? Tags[0].Tag;
    }

    /// <summary>
    /// The image's name below a repository, as kubeadm has it: Kubernetes' own registry keeps releases after 1.7.0 in a folder, and mirrors
    /// keep them beside the other images.
    /// </summary>
    public static string NameIn(string repository, string tag) =>
        repository is "registry.k8s.io" or "k8s.gcr.io" && tag != Tags[0].Tag ? $"{Component}/{Component}" : Component;

    /// <summary>The full name of the image that belongs to a Kubernetes release.</summary>
    public static string Image(string repository, string kubernetes) =>
        $"{repository}/{NameIn(repository, TagFor(kubernetes))}:{TagFor(kubernetes)}";
}
