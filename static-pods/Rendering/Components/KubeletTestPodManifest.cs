using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// Renders a no-op pod that proves that the kubelet can start pods with a new configuration. Its network, resolver and seccomp settings
/// match those of cpctl's own pods.
/// </summary>
public static class KubeletTestPodManifest
{
    public const string PodName = "cpctl-kubelet-proof";

    /// <param name="image">cpctl's image, which is already on the node.</param>
    /// <param name="revision">The revision whose configuration is tested.</param>
    /// <param name="podName">The pod's name; each kind of test uses a different one.</param>
    /// <param name="paths">Host paths that the pod mounts, which proves that they exist.</param>
    public static string Render(string image, long revision, string podName = PodName, IReadOnlyList<HostPath>? paths = null) =>
        StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Name = podName,
                Namespace = StaticPod.Agent.Namespace,
                Component = podName,
                Revision = revision.ToString(System.Globalization.CultureInfo.InvariantCulture),
                Image = image,
                Command = [ComponentNames.CpctlPath, "version"],
                GracePeriodSeconds = 1,
                Mounts = [.. (paths ?? []).Select((one, i) => new HostMount($"path-{i}", one.Path, one.Type) { SeenAs = $"/path-{i}" })],
                // Request no resources, so that the pod fits even on a node whose CPU and memory are fully requested.
                CpuRequest = null,
                MemoryRequest = null,
            }
        );
}
