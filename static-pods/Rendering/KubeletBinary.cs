using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// A kubelet binary extracted from an image. Its path is stored with the kubelet's flags, in the environment file that the systemd unit
/// reads. So binary and flags change together, and rolling that file back also switches back to the previous binary.
/// </summary>
/// <param name="Image">The image, whose tag gives the version.</param>
/// <param name="Version">The kubelet's version, for which its settings are rendered.</param>
public sealed record KubeletBinary(string Image, ReleaseVersion Version)
{
    /// <summary>The prefix of the line that records the image in the kubelet's environment file.</summary>
    private const string Mark = "# Image of the kubelet: ";

    /// <summary>The binary's path on the node. Each image has its own directory, whose name shows the version.</summary>
    public string Path =>
        System.IO.Path.Combine(
            NodeFiles.Paths.KubeletProgramsDirectory,
            $"v{Version}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Image)))[..8]}",
            "kubelet"
        );

    /// <summary>The lines to add to the kubelet's environment file.</summary>
    public string Lines => $"CPCTL_KUBELET=\"{Path}\"\n{Mark}{Image}\n";

    /// <summary>Whether the binary at this path on a node came from an image.</summary>
    public static bool IsExtracted(string path) =>
        path.StartsWith(NodeFiles.Paths.KubeletProgramsDirectory + "/", StringComparison.Ordinal);

    /// <summary>Describes the kubelet binary of an image; null if there is no image or its tag has no version.</summary>
    public static KubeletBinary? Of(string? image) =>
        image is not null && ImageTag.Version(image) is { } version ? new(image, version) : null;

    /// <summary>
    /// Reads from the kubelet's environment file which image its binary comes from; null if the node uses the host's own kubelet.
    /// </summary>
    public static KubeletBinary? In(IEnumerable<RevisionFile> files) =>
        Of(files.FirstOrDefault(file => file.Path == NodeFiles.Paths.KubeletEnvironmentFile)?.ValueAfter(Mark));
}
