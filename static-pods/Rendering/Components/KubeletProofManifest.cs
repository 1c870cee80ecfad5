namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// A pod that shows that the kubelet starts pods with a new configuration: like cpctl's own ones in all that the kubelet sets up for them
/// (network, resolver, seccomp), and with nothing to do.
/// </summary>
internal static class KubeletProofManifest
{
    public const string PodName = "cpctl-kubelet-proof";

    /// <param name="image">cpctl's: it is on the node.</param>
    /// <param name="revision">The one whose configuration is proved.</param>
    /// <param name="podName">Each kind of proof has its own.</param>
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
