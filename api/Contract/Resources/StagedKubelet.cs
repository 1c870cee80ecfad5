namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// A kubelet binary that <c>cpctl apply</c> has copied to hosts. cpctl's machine service installs it when the rollout reaches the node. Its
/// name is its version plus the time of the apply, as in v1.20.2-20300101T000000Z, so a binary that a later apply copies to a host starts a
/// new rollout. If the name were reused, drift correction would install that binary outside any rollout.
/// </summary>
public static class StagedKubelet
{
    /// <summary>Names the staged kubelet. It is set on each ControlPlaneNode whose host has the binary, then on the ControlPlane.</summary>
    public const string Annotation = "cpctl.dev/staged-kubelet";

    /// <summary>The path of the kubelet that <c>cpctl apply</c> installs on a new host, and that a staged one replaces.</summary>
    public const string Installed = "/usr/local/bin/kubelet";

    /// <summary>Returns a staged kubelet's path. It is beside <see cref="Installed"/>, so that a rename can install the binary.</summary>
    public static string PathOf(string name) => $"/usr/local/bin/.kubelet-{name}";

    /// <summary>Reads the staged kubelet's name from an object's annotation; null if it is missing or malformed.</summary>
    public static string? NameOn(ObjectMeta metadata) =>
        metadata.Annotations?.GetValueOrDefault(Annotation) is { } name && ReleaseVersion.TryParse(name) is not null ? name : null;
}
