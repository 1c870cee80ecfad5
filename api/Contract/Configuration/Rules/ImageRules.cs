using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Checks that each image override in the spec matches the spec's version of that component, for which cpctl renders the flags. Otherwise a
/// user could raise the version while an image pinned by digest silently keeps running the old release.
/// </summary>
internal static class ImageRules
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        // Skip the image checks if spec.version is invalid; another rule reports that.
        if (ReleaseVersion.TryParse(spec.Version) is not { } version)
            return [];
        var binary = ReleaseVersion.TryParse(spec.BinaryVersion) ?? version;
        (string Field, string? Image, ReleaseVersion Version)[] images =
        [
            ("apiServer", spec.Images.ApiServer, binary),
            ("controllerManager", spec.Images.ControllerManager, binary),
            ("scheduler", spec.Images.Scheduler, binary),
            ("kubeProxy", spec.Images.KubeProxy, version),
        ];
        return [.. images.Select(image => OfKubernetes(image.Field, image.Image, image.Version)).OfType<ConfigProblem>(), .. OfEtcd(spec)];
    }

    private static ConfigProblem? OfKubernetes(string field, string? image, ReleaseVersion version) =>
        image is null || ReleaseVersion.TryParse(ImageTag.Of(image)) == version ? null
        : ReleaseVersion.TryParse(ImageTag.Of(image)) is { } other
            ? Other(field, $"is an image of v{other}, and spec.version is v{version}", $"v{version}")
        : new(
            $"spec.images.{field}",
            "has no tag that names its version",
            "cpctl renders the flags of spec.version, and a digest does not tell what it belongs to",
            $"Write the tag as well: NAME:v{version}@sha256:…"
        );

    /// <summary>Checks the etcd image. Its tags have many formats, so only a tag that names a different version is rejected.</summary>
    private static IEnumerable<ConfigProblem> OfEtcd(ControlPlaneSpec spec) =>
        spec.Images.Etcd is { } image
        && ReleaseVersion.TryParse(ImageTag.Of(image)) is { } tagged
        && ReleaseVersion.TryParse(spec.EtcdVersion) is { } version
        && tagged != version
            ?
            [
                Other(
                    "etcd",
                    $"is an image of etcd {tagged}, and cpctl would run etcd {version}",
                    $"etcd {version}, or set spec.etcd.version to {tagged}"
                ),
            ]
            : [];

    private static ConfigProblem Other(string field, string what, string wanted) =>
        new(
            $"spec.images.{field}",
            what,
            "the image would run with the flags of another version",
            $"Set it to the image of {wanted}. Or remove it, to use the image from spec.imageRepository."
        );
}
