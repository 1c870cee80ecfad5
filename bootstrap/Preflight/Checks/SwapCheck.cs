using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight.Fixes;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that swap is off, now and at the next boot. A kubelet does not start with swap unless failSwapOn is false.</summary>
internal static class SwapCheck
{
    public static PreflightCheck Definition { get; } =
        new("swap", Severity.Error, "swap is off, also after the next boot, or `spec.kubelet.failSwapOn` is false", Run)
        {
            Fix = "turns swap off, masks `swap.target`, and comments out swap in `/etc/fstab`. A copy remains in `/etc/fstab.before-cpctl`",
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var comesBack = FstabSwap.TurnsSwapOn(HostFileReader.TryRead(subject.Paths.At(FstabSwap.Path)) ?? "");
        return Decide(machine.Host.HasSwap, comesBack, subject.KubeletFailsOnSwap) is { } finding ? [finding] : [];
    }

    /// <param name="comesBack">Whether /etc/fstab turns swap on at the next boot.</param>
    /// <param name="matters">The kubelet's failSwapOn; null in a join, where it is not known yet.</param>
    internal static Finding? Decide(bool isOn, bool comesBack, bool? matters) =>
        (isOn, comesBack, matters) switch
        {
            (_, _, false) or (false, false, _) => null,
            (true, _, null) => Finding.Warning(
                "swap is on, and the kubelet does not start with swap unless the cluster's spec.kubelet.failSwapOn is false",
                "Turn swap off, now and for every boot: swapoff -a && systemctl mask swap.target."
            ),
            (true, _, true) => Finding.Error(
                "swap is on, and the kubelet does not start with swap",
                "Turn swap off, now and for every boot: swapoff -a && systemctl mask swap.target. Or set spec.kubelet.failSwapOn to false."
            ),
            (false, true, _) => Finding.Warning(
                "/etc/fstab turns swap on at the next boot, after which the kubelet does not start",
                "Remove the lines of type swap from /etc/fstab."
            ),
        };
}
