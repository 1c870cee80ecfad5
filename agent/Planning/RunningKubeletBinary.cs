using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Planning;

/// <summary>The binary from which the node's unit started the kubelet.</summary>
/// <param name="Version">For example v1.20.2; null when the binary reports no version.</param>
internal sealed record RunningKubeletBinary(string Path, string? Version)
{
    /// <summary>Parses <see cref="NodePaths.KubeletStartedFile"/>; null if the text is malformed.</summary>
    public static RunningKubeletBinary? Read(string text) =>
        text.Split('\n') is [{ Length: > 0 } path, var answer, ..] ? new(path, ReleaseVersion.InKubeletOutput(answer)) : null;

    /// <summary>Detects an image whose kubelet differs from the version in its tag, or does not run on this node.</summary>
    /// <returns>The fault as a clause; null when there is none, or a different binary was started.</returns>
    public string? Fault(KubeletBinary wanted) =>
        Path != wanted.Path || ReleaseVersion.TryParse(Version) == wanted.Version ? null
        : Version is null ? $"the kubelet in image {wanted.Image} does not run on this node"
        : $"image {wanted.Image} has a kubelet of another version, {Version}";
}
