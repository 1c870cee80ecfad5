using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Clusters;

/// <summary>
/// A snapshot of all nodes' disks. Tests that destroy a control plane restore it from this, because reinstalling takes a minute.
/// </summary>
public sealed class ClusterSnapshot : IDisposable
{
    private readonly IReadOnlyList<Node> _nodes;
    private readonly string _folder;

    private ClusterSnapshot(IReadOnlyList<Node> nodes, string folder)
    {
        _nodes = nodes;
        _folder = folder;
    }

    /// <summary>Stops the nodes all at once, copies their disks and starts them again.</summary>
    public static async Task<ClusterSnapshot> TakeAsync(IReadOnlyList<Node> nodes, CancellationToken cancellationToken = default)
    {
        var snapshot = new ClusterSnapshot(nodes, Path.Combine(DevPaths.State, "snapshots", Guid.NewGuid().ToString("N")));
        await snapshot.WithStoppedNodesAsync(
            node => node.Disks.SaveAsync(Path.Combine(snapshot._folder, node.Name), cancellationToken),
            cancellationToken
        );
        return snapshot;
    }

    /// <summary>Cuts the power of all nodes, gives them the disks of the snapshot, and starts them.</summary>
    public Task RestoreAsync(CancellationToken cancellationToken = default) =>
        WithStoppedNodesAsync(node => node.Disks.RestoreAsync(Path.Combine(_folder, node.Name), cancellationToken), cancellationToken);

    public void Dispose()
    {
        if (Directory.Exists(_folder))
            Directory.Delete(_folder, recursive: true);
    }

    private async Task WithStoppedNodesAsync(Func<Node, Task> change, CancellationToken cancellationToken)
    {
        await Task.WhenAll(
            _nodes.Select(async node =>
            {
                if (await node.IsRunningAsync(cancellationToken))
                    await node.KillAsync(cancellationToken);
            })
        );
        await Task.WhenAll(_nodes.Select(change));
        await Task.WhenAll(_nodes.Select(node => node.StartAsync(cancellationToken)));
        await Task.WhenAll(_nodes.Select(node => node.WaitForContainerdAsync(cancellationToken)));
    }
}
