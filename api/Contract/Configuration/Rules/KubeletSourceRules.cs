using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Validates the kubelet's image. Its tag must name a version, because cpctl renders the kubelet's settings for that version. The minor
/// version must not be newer than the API servers' (Kubernetes' "Version Skew Policy").
/// </summary>
internal static class KubeletSourceRules
{
    private const string Field = "spec.kubelet.source.image";

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        if (spec.Kubelet?.Source is not { Image: { } image } source || ReleaseVersion.TryParse(spec.Version) is not { } server)
            return [];

        return Problem(source, ImageTag.Version(image), server) is { } problem ? [problem] : [];
    }

    private static ConfigProblem? Problem(KubeletSourceSpec source, ReleaseVersion? version, ReleaseVersion server) =>
        !source.IsImage
            ? new(
                Field,
                $"has no effect with type {source.Type}",
                "the machine has its own kubelet",
                "Remove it, or set the type to Image."
            )
        : version is null
            ? new(
                Field,
                "has no tag that names its version",
                "cpctl renders the kubelet's settings for its version, and a digest does not tell what it belongs to",
                $"Write the tag as well: NAME:v{server}@sha256:…"
            )
        : version.IsNewerMinorThan(server)
            ? new(
                Field,
                $"is a kubelet of v{version}, and spec.version is v{server}",
                "a kubelet must not be newer than the API servers",
                "Set spec.version first, or choose an older image. Without an image here, kubelets follow the API servers."
            )
        : null;
}
