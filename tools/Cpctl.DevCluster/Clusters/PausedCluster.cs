using Cpctl.DevCluster.Engine;
using Docker.DotNet;

namespace Cpctl.DevCluster.Clusters;

/// <summary>
/// Keeps a cluster's nodes frozen until it is disposed. Three idle nodes use a third of two cores, and tests beside them then time out.
/// </summary>
public sealed class PausedCluster : IAsyncDisposable
{
    private const int Attempts = 5;

    private readonly List<string> _containers = [];

    /// <summary>
    /// Pauses the running nodes, and stops one that can't be paused. It starts the engine first, because nodes that ran when the engine
    /// ended start with it.
    /// </summary>
    public async Task PauseAsync(ClusterSettings settings, Progress progress, CancellationToken cancellationToken)
    {
        await ContainerEngine.EnsureAsync(progress, cancellationToken);
        foreach (var container in await ContainerEngine.ListAsync(ClusterLabels.Cluster, settings.Name, cancellationToken))
        {
            if (container.State != "running" || !container.Labels!.TryGetValue(ClusterLabels.Node, out var node))
                continue;
            _containers.Add(container.ID);
            if (!await TryPauseAsync(container.ID, cancellationToken))
                await ContainerEngine.StopAsync(container.ID, cancellationToken);
            progress.Say($"{node} is paused until this run ends; `tools/dev up` resumes it earlier");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var container in _containers)
        {
            if (await ContainerEngine.FindAsync(container, CancellationToken.None) is { State: { Paused: true } or { Running: false } })
                await ContainerEngine.StartAsync(container, CancellationToken.None);
        }
    }

    /// <summary>The freezer of cgroup v1 gives up on a node that is booting, because its processes keep forking.</summary>
    private static async Task<bool> TryPauseAsync(string container, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            try
            {
                await ContainerEngine.Client.Containers.PauseContainerAsync(container, cancellationToken);
                return true;
            }
            catch (DockerApiException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            }
        }

        return false;
    }
}
