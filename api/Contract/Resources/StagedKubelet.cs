namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// A kubelet binary that <c>cpctl apply</c> has put on hosts, and that the machine service installs when the rollout reaches the node. Its
/// name is its version and the time of the run, as in v1.20.2-20300101T000000Z. Each run has another name, so a file that arrives late
/// starts a new rollout instead of being installed as a correction of drift.
/// </summary>
public static class StagedKubelet
{
    /// <summary>The annotation with the name: on each ControlPlaneNode whose host has the file, and then on the ControlPlane.</summary>
    public const string Annotation = "cpctl.dev/staged-kubelet";

    /// <summary>The path of the kubelet that <c>cpctl apply</c> installs on a new host, and that a staged one replaces.</summary>
    public const string Installed = "/usr/local/bin/kubelet";

    /// <summary>The file is beside <see cref="Installed"/>, so that a rename installs it.</summary>
    public static string PathOf(string name) => $"/usr/local/bin/.kubelet-{name}";

    /// <summary>The name in an object's annotation; null if there is none, or it is not a version with a suffix.</summary>
    public static string? NameOn(ObjectMeta metadata) =>
        metadata.Annotations?.GetValueOrDefault(Annotation) is { } name && ReleaseVersion.TryParse(name) is not null ? name : null;
}
