using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>Describes the state of a static pod on this node from the container runtime, the only source while there is no API.</summary>
public sealed class StaticPodStateDescriber(ICri cri, NodePaths paths, string nodeName)
{
    private const int LogLines = 10;

    /// <summary>The errors from pulling images before the kubelet started, by image name.</summary>
    public IReadOnlyDictionary<string, string> PullFailures { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Describes a static pod's state for a progress message, as in "bootstrap-etcd: its container runs". If the container has exited, the
    /// text includes its last log lines.
    /// </summary>
    public async Task<string> DescribeAsync(string podName, CancellationToken cancellationToken)
    {
        try
        {
            var containers = await ContainersAsync(podName, cancellationToken);
            return containers.MaxBy(container => container.CreatedAt) is { } newest
                ? $"{podName}: {await DescribeAsync(newest, cancellationToken)}"
                : $"{podName}: {await MissingImageAsync(podName, cancellationToken) ?? "the kubelet has not started it yet"}";
        }
        catch (CriException e)
        {
            return $"{podName}: {e.Message}";
        }
    }

    /// <summary>True while any container of the pod is not stopped.</summary>
    public async Task<bool> IsRunningAsync(string podName, CancellationToken cancellationToken) =>
        (await ContainersAsync(podName, cancellationToken)).Any(container =>
            container.State is CriContainerState.Running or CriContainerState.Created
        );

    private Task<IReadOnlyList<CriContainer>> ContainersAsync(string podName, CancellationToken cancellationToken) =>
        cri.ListContainersAsync(null, new Dictionary<string, string> { [CriLabels.PodName] = $"{podName}-{nodeName}" }, cancellationToken);

    /// <summary>Finds an image of the pod that the node lacks. Like the kubelet, it looks for the manifest's exact image name.</summary>
    private async Task<string?> MissingImageAsync(string podName, CancellationToken cancellationToken)
    {
        foreach (var image in ImagesOf(podName))
        {
            if (await cri.TryGetImageAsync(image, cancellationToken) is not null)
                continue;
            return PullFailures.TryGetValue(image, out var failure)
                ? $"its image {image} is not on this node, and can't be pulled: {failure}"
                : $"its image {image} is not on this node; the kubelet has to pull it";
        }

        return null;
    }

    private IReadOnlyList<string> ImagesOf(string podName)
    {
        try
        {
            return Images.InManifest(File.ReadAllText(paths.Manifest(podName)));
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            // Treat a missing manifest as having no images: the agent may have replaced it.
            return [];
        }
    }

    private async Task<string> DescribeAsync(CriContainer container, CancellationToken cancellationToken)
    {
        if (container.State != CriContainerState.Exited)
            return container.State == CriContainerState.Running ? "is running but not ready yet" : "is starting";
        var status = await cri.TryGetContainerAsync(container.Id, cancellationToken);
        if (status is null)
            return "exited and was removed";

        // Omit the log after exit code 0: the container was stopped on purpose, and its shutdown messages would only distract.
        if (status.ExitCode == 0)
            return "exited; the kubelet has not restarted it yet";

        // containerd reports exit code 255 and "Unknown" for a container that it no longer finds. The log is then from the previous run.
        if (status is { ExitCode: 255, Reason: "Unknown" })
            return "ended when the machine or its container runtime stopped; the kubelet has not restarted it yet";
        var lines = ContainerLog.ReadLastLines(paths.At(status.LogPath), LogLines);
        var log = lines.Count == 0 ? "" : "; its last log lines:\n" + string.Join('\n', lines);
        return $"exited with code {status.ExitCode} after {container.Attempt} restarts{log}";
    }
}
