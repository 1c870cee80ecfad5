using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// Renders a no-op pod that proves that the kubelet can start pods with a new configuration. Its network, resolver and seccomp settings
/// match those of cpctl's own pods.
/// </summary>
public static class KubeletProofManifest
{
    public const string PodName = "cpctl-kubelet-proof";

    /// <param name="image">cpctl's image, which is already on the node.</param>
    /// <param name="revision">The revision whose configuration is tested.</param>
    /// <param name="podName">The pod's name; each kind of proof uses its own.</param>
    public static string Render(string image, long revision, string podName = PodName) =>
        PodManifest.Render(
            new PodDescription
            {
                Name = podName,
                Namespace = StaticPod.Agent.Namespace,
                Component = podName,
                Revision = revision.ToString(System.Globalization.CultureInfo.InvariantCulture),
                Image = image,
                Command = [ComponentNames.CpctlPath, "version"],
                GracePeriodSeconds = 1,
                CpuRequest = "1m",
                MemoryRequest = "8Mi",
            }
        );
}
