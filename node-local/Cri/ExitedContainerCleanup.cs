namespace Cpctl.NodeLocal.Cri;

/// <summary>
/// Removes a static pod's exited containers from the runtime before the pod is started again. With an unchanged manifest, the kubelet would
/// continue the crash back-off of those containers, which could delay a retry by five minutes
/// (https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#restart-policy). Their exits would also count as failures of the new
/// run.
/// </summary>
public sealed class ExitedContainerCleanup(ICri cri, string nodeName)
{
    /// <summary>Removes exited containers and stopped sandboxes. Their logs stay in /var/log/pods until the kubelet deletes them.</summary>
    public async Task ForgetAsync(string podName, CancellationToken cancellationToken)
    {
        var name = $"{podName}-{nodeName}";
        foreach (var sandbox in await cri.ListSandboxesAsync(null, cancellationToken))
        {
            if (sandbox.Name != name)
                continue;

            try
            {
                if (sandbox.IsReady)
                    await RemoveExitedAsync(sandbox.Id, cancellationToken);
                else
                    await cri.RemoveSandboxAsync(sandbox.Id, cancellationToken);
            }
            catch (CriException e) when (e.Message.Contains("already in removing state", StringComparison.Ordinal))
            {
                // Ignore the error, because the kubelet is removing the same container concurrently.
            }
        }
    }

    private async Task RemoveExitedAsync(string sandbox, CancellationToken cancellationToken)
    {
        foreach (var container in await cri.ListContainersAsync(sandbox, null, cancellationToken))
        {
            if (container.State == CriContainerState.Exited)
                await cri.RemoveContainerAsync(container.Id, cancellationToken);
        }
    }
}
