using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Joining;

/// <summary>
/// A control-plane node's on-disk copy of the list of nodes that were shut out as compromised (<see cref="EvictedNodes"/>).
/// </summary>
public sealed class EvictedNodesFile(NodePaths paths)
{
    /// <summary>Reads the evicted nodes from disk; empty when this node has never seen an eviction.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public IReadOnlyList<EvictedNode> Read() =>
        JsonRecordReader.Load(paths.EvictedNodesFile, JoiningJson.Default.IReadOnlyListEvictedNode) ?? [];

    public void Write(IReadOnlyList<EvictedNode> nodes)
    {
        if (nodes.Count > 0 || File.Exists(paths.EvictedNodesFile))
        {
            AtomicFile.Write(
                paths.EvictedNodesFile,
                JsonSerializer.SerializeToUtf8Bytes(nodes, JoiningJson.Default.IReadOnlyListEvictedNode),
                FileModes.Secret
            );
        }
    }
}
