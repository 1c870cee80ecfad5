using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>
/// Starts the kubelet and waits until it runs a pod with cpctl's configuration. Finding its process is not enough: a crash-looping kubelet
/// has one most of the time.
/// </summary>
public sealed class KubeletStarter(KubeletServiceControl kubelet, ICri cri, NodePaths paths, KubeletConditionWaiter wait)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public async Task EnsureAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        await kubelet.EnsureRunningAsync(cancellationToken);
        await wait.UntilAsync(
            "the kubelet to start a pod",
            Limit,
            MissingAsync,
            progress.Report,
            "Correct the problem that the kubelet's log shows, then run the same command again. "
                + $"Without systemd, your own supervisor must start the kubelet as soon as {paths.KubeletEnvironmentFile} exists: "
                + $". {paths.KubeletEnvironmentFile}; exec kubelet $CPCTL_KUBELET_ARGS",
            cancellationToken
        );
    }

    private async Task<string?> MissingAsync(CancellationToken cancellationToken)
    {
        try
        {
            var hasPod = (await cri.ListSandboxesAsync(null, cancellationToken)).Any(pod => pod.IsReady);
            return hasPod && kubelet.Find() is not null ? null : "waiting for the kubelet to start its first pod";
        }
        catch (CriException e)
        {
            return e.Message;
        }
    }
}
