using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Agent.Planning;

/// <summary>What the node's unit started the kubelet from.</summary>
/// <param name="Path">The program.</param>
/// <param name="Version">As in v1.20.2; null when the program does not tell.</param>
internal sealed record StartedKubelet(string Path, string? Version)
{
    /// <summary>Of <see cref="Cpctl.Api.Node.NodePaths.KubeletStartedFile"/>; null for another text.</summary>
    public static StartedKubelet? Read(string text) =>
        text.Split('\n') is [{ Length: > 0 } path, var answer, ..] ? new(path, ReleaseVersion.InKubeletOutput(answer)) : null;

    /// <summary>The image has another release in it than its tag says, or one that does not run here.</summary>
    /// <returns>A clause; null when it is as it should be, or another program was started.</returns>
    public string? Fault(KubeletProgram wanted) =>
        Path != wanted.Path || ReleaseVersion.TryParse(Version) == wanted.Version ? null
        : Version is null ? $"the kubelet in image {wanted.Image} does not run on this node"
        : $"image {wanted.Image} has a kubelet of another version, {Version}";
}
