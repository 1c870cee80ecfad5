using Cpctl.NodeLocal;

namespace Cpctl.Cli.Operator;

/// <summary>
/// Stops the operator when the node's identity changes, for example its address. The kubelet restarts it with the new identity.
/// </summary>
internal static class NodeIdentityChangeWatcher
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Runs <paramref name="work"/> until it ends or node.json no longer matches <paramref name="identity"/>.</summary>
    public static async Task RunAsync(
        Func<CancellationToken, Task> work,
        NodeIdentity identity,
        NodePaths paths,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var working = work(stop.Token);
        await Task.WhenAny(working, ChangeAsync(identity, paths, time, stop.Token));
        await stop.CancelAsync();
        await working;
    }

    private static async Task ChangeAsync(NodeIdentity identity, NodePaths paths, TimeProvider time, CancellationToken cancellationToken)
    {
        while (Current(paths) is not { } now || now.IsSameNode(identity))
            await Task.Delay(Interval, time, cancellationToken);
    }

    /// <summary>Reads the node's identity from node.json; null while that file is missing or unreadable.</summary>
    private static NodeIdentity? Current(NodePaths paths)
    {
        try
        {
            return NodeIdentity.TryLoad(paths);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            return null;
        }
    }
}
