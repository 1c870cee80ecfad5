using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node.Cri;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// The image the agent and the operator run from, when the configuration names none: this very version, already on the node, or where a
/// release says that it is.
/// </summary>
public static class CpctlImage
{
    /// <param name="cri">The node's container runtime.</param>
    /// <param name="version">Of this program.</param>
    /// <param name="released">This version's image in its registry; null in a build that is no release.</param>
    /// <param name="cancellationToken">Ends the question.</param>
    /// <exception cref="CpctlException">Bad input (2): there is none, or several that can't be told apart.</exception>
    public static Task<string> FindAsync(ICri cri, string version, string? released, CancellationToken cancellationToken) =>
        FindOtherAsync(cri, version, released, unwanted: null, cancellationToken);

    /// <summary>As <see cref="FindAsync"/>, but never <paramref name="unwanted"/>: earlier builds have the same version.</summary>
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
    /// The image that a joining node's agent begins with: the one that the cluster runs. While the cluster does not say which that is, as
    /// for some seconds after its ControlPlane was created again, a worker's is the one that <see cref="FindAsync"/> finds.
    /// </summary>
    /// <param name="cluster">The cluster that the node joins.</param>
    /// <param name="isWorker">Whether the node may read no revision.</param>
    /// <param name="cri">The node's container runtime.</param>
    /// <param name="version">Of this program.</param>
    /// <param name="released">As for <see cref="FindAsync"/>.</param>
    /// <param name="cancellationToken">Ends the question.</param>
    /// <returns>Null for a control-plane node of a cluster that does not say it: the node's revision names the image.</returns>
    /// <exception cref="CpctlException">Bad input (2): as for <see cref="FindAsync"/>.</exception>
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

    /// <summary>Names end in /cpctl:VERSION, with whatever the build appended to the version (a content hash) after a dash.</summary>
    internal static bool IsOfVersion(string tag, string version)
    {
        var colon = tag.LastIndexOf(':');
        if (colon < 0)
            return false;
        var (name, label) = (tag[..colon], tag[(colon + 1)..]);
        return name.EndsWith("/cpctl", StringComparison.Ordinal)
            && (label == version || label.StartsWith(version + "-", StringComparison.Ordinal));
    }

    // One that somebody loaded comes first: there may be no way to a registry.
    private static string Choose(IReadOnlyList<string> found, string version, string? released) =>
        found switch
        {
            [var only] => only,
            _ when released is not null => found.FirstOrDefault(tag => released.StartsWith($"{tag}@", StringComparison.Ordinal))
                ?? released,
            [] => throw new CpctlException(
                ExitCode.BadInput,
                "no image for cpctl's agent and operator",
                $"spec.images.cpctl is not set, containerd has no image */cpctl:{version}*, "
                    + "and this build of cpctl is not a release with a registry",
                "Load the image with `cpctl images load FILE`, "
                    + "or specify one in a registry with spec.images.cpctl (for a new cluster: `cpctl bootstrap --image`)."
            ),
            _ => throw new CpctlException(
                ExitCode.BadInput,
                "several images for cpctl's agent and operator",
                $"spec.images.cpctl is not set, and containerd has {string.Join(", ", found)}",
                "Remove all but one, or choose one with spec.images.cpctl (for a new cluster: `cpctl bootstrap --image`)."
            ),
        };
}
