using Cpctl.KubeClient;
using Cpctl.Pki.Joining;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.LostObjects;

/// <summary>
/// Keeps a copy of the list of evicted nodes on this node's disk, and restores the list when somebody deletes it or its namespace. Without
/// the list, a stolen machine would get certificates again, and the rotation of the keys that it held would not finish.
/// </summary>
/// <param name="client">A client with the agent's permissions, used for reads.</param>
/// <param name="administrate">Runs work with a short-lived administrator client; throws when this node has no CA keys.</param>
/// <param name="file">This node's on-disk copy of the list.</param>
public sealed partial class EvictedNodesRestorer(
    IKubernetesClient client,
    Func<Func<IKubernetesClient, Task>, Task> administrate,
    EvictedNodesFile file,
    ILogger logger
) : IObjectRestorer
{
    public string Kept => "the list of evicted nodes";

    public async Task EnsureAsync(CancellationToken cancellationToken)
    {
        var listed = await new EvictedNodes(client).TryListAsync(cancellationToken);
        if (Lost(listed, file.Read()).Count > 0)
            await administrate(admin => RestoreAsync(admin, cancellationToken));
        else if (listed is not null)
            file.Write(listed);
    }

    /// <summary>Returns the evicted nodes to restore. Skips an entry whose keys have all been rotated, as users may delete those.</summary>
    /// <param name="listed">The list in the API; null when it is missing, so that every entry is restored.</param>
    /// <param name="copied">The list as this node last saw it.</param>
    internal static IReadOnlyList<EvictedNode> Lost(IReadOnlyList<EvictedNode>? listed, IReadOnlyList<EvictedNode> copied) =>
        listed is null ? copied : [.. copied.Where(copy => copy.Unrotated.Count > 0 && listed.All(node => node.Uid != copy.Uid))];

    /// <summary>
    /// Writes missing entries back to the list of evicted nodes. Reads the list again first: another node may have restored an entry, and
    /// the operator may have updated it.
    /// </summary>
    private async Task RestoreAsync(IKubernetesClient admin, CancellationToken cancellationToken)
    {
        var lost = Lost(await new EvictedNodes(admin).TryListAsync(cancellationToken), file.Read());
        if (lost.Count == 0)
            return;
        foreach (var node in lost)
            await new EvictedNodes(admin).PutAsync(node, cancellationToken);
        LogRestored(logger, string.Join(", ", lost.Select(node => node.Name)));
    }

    [LoggerMessage(6324, LogLevel.Warning, "Somebody deleted the entries of evicted nodes: {Nodes}; restored from this node's disk.")]
    private static partial void LogRestored(ILogger logger, string nodes);
}
