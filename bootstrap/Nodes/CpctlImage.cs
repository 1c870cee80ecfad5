using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// Chooses the image of the agent and the operator when the configuration names none: an image of this version that is already on the node,
/// or else the released image.
/// </summary>
public static class CpctlImage
{
    /// <param name="version">The version of this cpctl.</param>
    /// <param name="released">This version's image in its registry; null in a build that is no release.</param>
    /// <exception cref="CpctlException">Exit code 2: there is no matching image, or there are several.</exception>
    public static Task<string> FindAsync(ICri cri, string version, string? released, CancellationToken cancellationToken) =>
        FindOtherAsync(cri, version, released, unwanted: null, cancellationToken);

    /// <summary>
    /// Finds the cpctl image like <see cref="FindAsync"/>, but skips the image <paramref name="unwanted"/>, which is an earlier build that
    /// may have the same version.
    /// </summary>
    public static async Task<string> FindOtherAsync(
        ICri cri,
        string version,
        string? released,
        string? unwanted,
        CancellationToken cancellationToken
    )
    {
        var images = (await cri.ListImagesAsync(cancellationToken)).Where(image => !image.Tags.Contains(unwanted, StringComparer.Ordinal));
        return Choose([.. images.SelectMany(image => image.Tags.Where(tag => IsOfVersion(tag, version)).Take(1))], version, released);
    }

    /// <summary>
    /// Returns the cpctl image that the cluster runs, for a joining node's agent. For some seconds after the ControlPlane was recreated,
    /// its status names no image; a joining worker then chooses one with <see cref="FindAsync"/>.
    /// </summary>
    /// <param name="cluster">The cluster that the node joins.</param>
    /// <param name="isWorker">True for a worker, which has no permission to read the image from the cluster's revisions.</param>
    /// <param name="version">The version of this cpctl.</param>
    /// <param name="released">As for <see cref="FindAsync"/>.</param>
    /// <returns>Null for a control-plane node when the cluster reports no image; the node's revision then names it.</returns>
    /// <exception cref="CpctlException">Exit code 2: as for <see cref="FindAsync"/>.</exception>
    internal static async Task<string?> OfClusterAsync(
        ControlPlane cluster,
        bool isWorker,
        ICri cri,
        string version,
        string? released,
        CancellationToken cancellationToken
    ) =>
        cluster.Spec.Images.Cpctl
        ?? cluster.Status?.CpctlImage
        ?? (isWorker ? await FindAsync(cri, version, released, cancellationToken) : null);

    /// <summary>
    /// Whether an image name ends in /cpctl:VERSION, optionally followed by a dash and a build suffix such as a content hash.
    /// </summary>
    public static bool IsOfVersion(string tag, string version)
    {
        var colon = tag.LastIndexOf(':');
        if (colon < 0)
            return false;
        var (name, label) = (tag[..colon], tag[(colon + 1)..]);
        return name.EndsWith("/cpctl", StringComparison.Ordinal)
            && (label == version || label.StartsWith(version + "-", StringComparison.Ordinal));
    }

    // Prefer an image that is already on the node, because no registry may be reachable.
    private static string Choose(IReadOnlyList<string> found, string version, string? released) =>
        found switch
        {
            [var only] => only,
            _ when released is not null => found.FirstOrDefault(tag => released.StartsWith($"{tag}@", StringComparison.Ordinal))
                ?? released,

            // The package's image has the plain version as its tag. Other builds of that version have a suffix.
            _ when found.Where(tag => tag.EndsWith($":{version}", StringComparison.Ordinal)).ToList() is [var plain] => plain,
            [] => throw new CpctlException(
                ExitCode.BadInput,
                "no image for cpctl's agent and operator",
                $"spec.images.cpctl is not set, containerd has no image */cpctl:{version}*, "
                    + "and this build of cpctl is not a release with a registry",
                $"Load the image with `cpctl images load FILE` (the package has it in /usr/{ReleasedImage.ArchiveFile}), "
                    + "or specify one in a registry with spec.images.cpctl (for a new or adopted cluster: --image)."
            ),
            _ => throw new CpctlException(
                ExitCode.BadInput,
                "several images for cpctl's agent and operator",
                $"spec.images.cpctl is not set, and containerd has {string.Join(", ", found)}",
                "Remove all but one, or choose one with spec.images.cpctl (for a new or adopted cluster: --image)."
            ),
        };
}
