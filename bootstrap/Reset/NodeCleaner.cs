using Cpctl.Agent.PodNetwork;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient.Resilience;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Bootstrap.Reset;

/// <summary>
/// Stops the kubelet and all pods, and moves the node's files to its archive directory. Only private keys are deleted, and only if another
/// node holds the cluster's keys. Safe to repeat.
/// </summary>
internal sealed class NodeCleaner(
    NodePaths paths,
    ICri cri,
    IApiServerPortSwitch slots,
    KubeletServiceControl kubelet,
    Polling polling,
    TimeProvider time
)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <param name="destroyKeys">Destroys the node's keys instead of archiving them, because another node has the CA keys.</param>
    /// <param name="report">Receives progress messages.</param>
    /// <returns>What the user should know about the machine, as a sentence; null when there is nothing to say.</returns>
    public async Task<string?> RunAsync(bool destroyKeys, Action<string> report, CancellationToken cancellationToken)
    {
        // Archive all files of this reset in one folder.
        var folder = Path.Combine(paths.ArchiveDirectory, CompactTime.Seconds(time.GetUtcNow()) + "-reset");
        var archive = new NodeFileArchiver(folder, time);
        report("stopping the kubelet");
        StopKubeletBeforePods(archive);
        await kubelet.EnsureStoppedAsync(cancellationToken);
        await polling.UntilAsync(
            "the kubelet to stop",
            Limit,
            _ => Task.FromResult(kubelet.Find() is { } running ? $"the kubelet (pid {running.Id}) is still running" : null),
            report,
            "Stop it and make sure that its supervisor does not restart it, then run the same command again.",
            cancellationToken
        );
        await StopPodsAsync(report, cancellationToken);

        // Archive the manifests again, because the agent may have rewritten them before its pod stopped.
        PutManifestsAside(archive);
        await slots.RemoveAsync(cancellationToken);
        await new PodNetworkSetup(paths, cri, time).RemoveAsync(cancellationToken);

        // Revert the OS settings that the NodePool made. This must come after the pods and the service that applies the settings have
        // stopped, and before the file that records the changes is archived.
        var advice = await MachineConfigReverter.RunAsync(paths, report, cancellationToken);
        TemporaryFiles.DestroyOn(paths);
        if (destroyKeys)
        {
            // Destroy the keys before archiving: a rerun would not find keys that were already moved.
            report("destroying this node's keys and its copies of the cluster's");
            NodeCredentialShredder.Run(paths);
        }

        foreach (var trace in CpctlNodeFiles.Of(paths))
            archive.Move(trace, NameOf(trace), Path.GetDirectoryName(trace) == paths.EtcdDataDirectory ? paths.EtcdArchiveDirectory : null);
        File.Delete(paths.AgentSocket);
        File.Delete(paths.MachineReportFile);
        File.Delete(paths.RepairReportFile);
        return advice;
    }

    /// <summary>
    /// The name of a path in the node's archive: the whole path flattened into one name, because several folders are called pki.
    /// </summary>
    private string NameOf(string trace) => paths.OnNode(trace).Trim('/').Replace('/', '-');

    /// <summary>Archives the manifests and the kubelet's files, so that neither the pods nor the kubelet start again.</summary>
    private void StopKubeletBeforePods(NodeFileArchiver archive)
    {
        PutManifestsAside(archive);
        archive.Move(paths.KubeletEnvironmentFile, NameOf(paths.KubeletEnvironmentFile));
        archive.Move(paths.KubeletConfigFile, NameOf(paths.KubeletConfigFile));
    }

    private void PutManifestsAside(NodeFileArchiver archive)
    {
        if (!Directory.Exists(paths.ManifestsDirectory))
            return;

        // Leave hidden files, which belong to others such as the kubelet's package.
        foreach (var manifest in StaticPodManifestDirectory.Files(paths))
            archive.Move(manifest, NameOf(manifest));
    }

    private Task StopPodsAsync(Action<string> report, CancellationToken cancellationToken) =>
        polling.UntilAsync(
            "the pods to stop",
            Limit,
            _ => StopPodsOnceAsync(report, cancellationToken),
            report,
            "The container runtime's log shows the cause, and `crictl pods` lists the remaining pods. "
                + "Run the same command again: it continues where it stopped.",
            cancellationToken
        );

    /// <returns>The error that keeps a pod from being removed; null when no pod is left.</returns>
    private async Task<string?> StopPodsOnceAsync(Action<string> report, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var pod in await cri.ListSandboxesAsync(null, cancellationToken))
            {
                report($"stopping {pod.Name}");
                await cri.StopSandboxAsync(pod.Id, cancellationToken);
                await cri.RemoveSandboxAsync(pod.Id, cancellationToken);
            }
        }
        catch (CriException e) when (e.IsUnreachable)
        {
            // Skip stopping pods if the container runtime is unreachable, because no pods run without it.
            report($"no container runtime to stop pods with: {e.Message}");
        }
        catch (CriException e)
        {
            // Return the error so that the caller retries: a container that was starting when the kubelet stopped can't be removed yet.
            return e.Message;
        }

        return null;
    }
}
