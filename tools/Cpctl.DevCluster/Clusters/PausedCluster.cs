using Cpctl.DevCluster.Engine;

namespace Cpctl.DevCluster.Clusters;

/// <summary>
/// Keeps a cluster's nodes frozen until it is disposed. Three idle nodes use a third of two cores, and tests beside them then time out.
/// </summary>
public sealed class PausedCluster : IAsyncDisposable
{
    private readonly List<string> _containers = [];

    /// <summary>Pauses the running nodes. It starts the engine first, because nodes that ran when the engine ended start with it.</summary>
    public async Task PauseAsync(ClusterSettings settings, Progress progress, CancellationToken cancellationToken)
    {
        await ContainerEngine.EnsureAsync(progress, cancellationToken);
        foreach (var container in await ContainerEngine.ListAsync(ClusterLabels.Cluster, settings.Name, cancellationToken))
        {
            if (container.State != "running" || !container.Labels!.TryGetValue(ClusterLabels.Node, out var node))
                continue;
            _containers.Add(container.ID);
            await ContainerEngine.Client.Containers.PauseContainerAsync(container.ID, cancellationToken);
            progress.Say($"{node} is paused until this run ends; `tools/dev up` resumes it earlier");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var container in _containers)
        {
            if (await ContainerEngine.FindAsync(container, CancellationToken.None) is { State.Paused: true })
                await ContainerEngine.StartAsync(container, CancellationToken.None);
        }
    }
}
