using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Planning;

/// <summary>
/// An unintended file in the kubelet's manifest directory. The kubelet runs every file without a leading dot, whatever its suffix, so a
/// backup copy of a manifest becomes a second pod (kubernetes/kubeadm#2823).
/// </summary>
/// <param name="FileName">Its name in the directory.</param>
/// <param name="Component">The cpctl component whose manifest the file copies; null for any other file.</param>
public sealed partial record StrayManifest(string FileName, string? Component)
{
    /// <summary>The usual suffixes of manifests. Users may put their own static pods in the directory.</summary>
    private static readonly string[] Usual = [".yaml", ".yml", ".json", ".manifest"];

    /// <summary>
    /// Classifies a file of the manifest directory. Null for a cpctl manifest under its proper name, for a user's static pod, and for files
    /// that the kubelet ignores.
    /// </summary>
    public static StrayManifest? Of(string fileName, string text)
    {
        if (!IsCandidate(fileName))
            return null;

        return ComponentLabel().Match(text) is { Success: true } match && StaticPod.Of(match.Groups["component"].Value) is { } pod
                ? new(fileName, pod.Component)
            : Usual.Contains(Path.GetExtension(fileName), StringComparer.Ordinal) ? null
            : new(fileName, null);
    }

    /// <summary>
    /// Whether a file of this name could be a stray manifest, which the kubelet runs unintentionally. If not, the file need not be read.
    /// </summary>
    public static bool IsCandidate(string fileName) =>
        !fileName.StartsWith('.')
        && !(Path.GetExtension(fileName) == ".yaml" && ManifestFile.IsOurs(Path.GetFileNameWithoutExtension(fileName)));

    [GeneratedRegex("cpctl\\.dev/component\"?:\\s*\"?(?<component>[a-z-]+)", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex ComponentLabel();
}
