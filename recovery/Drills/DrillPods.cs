using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Recovery.Drills;

/// <summary>Starts the static pods of a test restore, waits for them, and removes them.</summary>
internal sealed class DrillPods(NodePaths paths, DrillFiles files, ICri cri, TimeProvider time)
{
    private const int LogLines = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan GoneWithin = TimeSpan.FromMinutes(2);

    private readonly string[] _containers = [.. ComponentPod.Components.Reverse().Select(files.Container)];

    public void Start(string podName, string manifest) => AtomicFile.Write(paths.Manifest(podName), manifest, FileModes.Secret);

    /// <param name="what">The component's name in messages, such as "etcd".</param>
    /// <param name="podName">The pod that is waited for. The wait fails as soon as its container exits.</param>
    /// <param name="check">Returns null when the condition holds, otherwise what is missing.</param>
    /// <exception cref="CpctlException">Exit code 1: the container has exited, or the wait timed out.</exception>
    public async Task UntilAsync(
        string what,
        string podName,
        TimeSpan limit,
        Func<CancellationToken, Task<string?>> check,
        CancellationToken cancellationToken
    )
    {
        if (await new Polling(time, Interval).TryUntilAsync(limit, CheckAsync, report: null, cancellationToken) is { } problem)
            throw NotStarted(what, string.Create(CultureInfo.InvariantCulture, $"waited {limit.TotalSeconds:0} s: {problem}"));

        async Task<string?> CheckAsync(CancellationToken token)
        {
            if (await check(token) is not { } missing)
                return null;
            var (state, hasEnded) = await DescribeAsync(podName, token);
            return hasEnded ? throw NotStarted(what, state) : $"{missing}; {state}";
        }
    }

    /// <summary>Removes all manifests and containers of a test restore, etcd's last because the others depend on it.</summary>
    /// <exception cref="CpctlException">Exit code 1: a container does not stop.</exception>
    public async Task ClearAsync(CancellationToken cancellationToken)
    {
        foreach (var container in _containers)
        {
            foreach (
                var manifest in Directory.Exists(paths.ManifestsDirectory)
                    ? Directory.EnumerateFiles(paths.ManifestsDirectory, $"{container}-*.yaml")
                    : []
            )
            {
                File.Delete(manifest);
            }
        }

        if (await new Polling(time, Interval).TryUntilAsync(GoneWithin, StopAsync, report: null, cancellationToken) is { } running)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "a drill's containers do not stop",
                running,
                "Check containerd's log; stop the containers with `crictl stop`."
            );
        }
    }

    /// <summary>Lists the exited containers of the pods whose names contain <paramref name="token"/>.</summary>
    /// <exception cref="CriException">The container runtime does not answer.</exception>
    public async Task<IReadOnlyList<CriContainerStatus>> ExitedAsync(string token, CancellationToken cancellationToken)
    {
        var exited = new List<CriContainerStatus>();
        foreach (var container in await cri.ListContainersAsync(null, null, cancellationToken))
        {
            if (
                container.State == CriContainerState.Exited
                && container.Labels.TryGetValue(CriLabels.PodName, out var pod)
                && pod.Contains(token, StringComparison.Ordinal)
                && await cri.TryGetContainerAsync(container.Id, cancellationToken) is { } status
            )
            {
                exited.Add(status);
            }
        }

        return exited;
    }

    private static CpctlException NotStarted(string what, string why) =>
        new(
            ExitCode.Failed,
            $"the drill's {what} did not start",
            why,
            "Correct the problem that its log shows, then run the drill again. `crictl ps -a` and the kubelet's log show more."
        );

    /// <returns>The names and ids of the containers that this call had to stop; null if none was running.</returns>
    private async Task<string?> StopAsync(CancellationToken cancellationToken)
    {
        var running = await RunningAsync(cancellationToken);

        // Kill the containers at once: their data is discarded, and the user waits for this.
        foreach (var container in running)
            await cri.StopContainerAsync(container.Id, TimeSpan.Zero, cancellationToken);
        return running.Count == 0 ? null : string.Join(", ", running.Select(one => $"{one.Name} ({one.Id})"));
    }

    private async Task<IReadOnlyList<CriContainer>> RunningAsync(CancellationToken cancellationToken)
    {
        var found = new List<CriContainer>();
        foreach (var name in _containers)
        {
            var containers = await cri.ListContainersAsync(
                null,
                new Dictionary<string, string> { [CriLabels.ContainerName] = name },
                cancellationToken
            );
            found.AddRange(containers.Where(container => container.State is CriContainerState.Running or CriContainerState.Created));
        }

        return found;
    }

    private async Task<(string Text, bool HasEnded)> DescribeAsync(string podName, CancellationToken cancellationToken)
    {
        try
        {
            var containers = await cri.ListContainersAsync(null, null, cancellationToken);
            var own = containers
                .Where(container =>
                    container.Labels.TryGetValue(CriLabels.PodName, out var pod) && pod.StartsWith(podName, StringComparison.Ordinal)
                )
                .MaxBy(container => container.CreatedAt);
            if (own is null)
                return ("the kubelet has not started it yet", false);
            if (own.State != CriContainerState.Exited)
                return ("its container is running", false);
            if (await cri.TryGetContainerAsync(own.Id, cancellationToken) is not { } status)
                return ("its container exited and was removed", true);
            var lines = ContainerLog.ReadLastLines(paths.At(status.LogPath), LogLines);
            return (
                $"it exited with code {status.ExitCode}{(status.Reason is "" or "Error" ? "" : $" ({status.Reason})")}: "
                    + $"{string.Join(" / ", lines)}",
                true
            );
        }
        catch (CriException e)
        {
            return (e.Message, false);
        }
    }
}
