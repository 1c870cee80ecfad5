using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Join;

/// <summary>
/// The folder in which a join keeps its keys until the cluster admits the node, so that a rejected machine is left unchanged. A resumed
/// join reuses the keys, because the cluster may already have bound the join token to them and would refuse others.
/// </summary>
public sealed class JoinKeyStagingFolder(NodePaths node)
{
    private string Root => Path.Combine(node.StateDirectory, "join");

    private string RecordFile => Path.Combine(Root, "join.json");

    /// <summary>The paths of the staged files: the same layout as on a node, but under the staging directory.</summary>
    public NodePaths Paths => new(Root);

    /// <summary>Whether an unfinished join has left keys in the staging folder.</summary>
    public bool Exists => File.Exists(RecordFile);

    public void Begin(JoinInput input)
    {
        DirectoryCreator.Ensure(Root, FileModes.SecretDirectory);
        AtomicFile.Write(RecordFile, ToJson(input).ToJsonString(), FileModes.Secret);
    }

    /// <summary>
    /// Whether the unfinished join was started for the same cluster, node name, address and role. The join token may differ.
    /// </summary>
    public bool IsFor(JoinInput input)
    {
        try
        {
            return Exists && JsonNode.DeepEquals(StrictJson.Parse(File.ReadAllBytes(RecordFile)), ToJson(input));
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            return false; // The record is damaged, so its join is unknown.
        }
    }

    /// <summary>Deletes the staged keys, after the node has installed them or was rejected.</summary>
    public void Remove()
    {
        if (Directory.Exists(Root))
            Directory.Delete(Root, recursive: true);
    }

    /// <summary>Deletes the staged keys, and the state directory too if it is then empty.</summary>
    public void RemoveTraces()
    {
        Remove();
        if (!Directory.Exists(node.StateDirectory) || Directory.EnumerateFileSystemEntries(node.StateDirectory).Any())
            return;
        try
        {
            Directory.Delete(node.StateDirectory);
        }
        catch (IOException)
        {
            // Ignore the error: the directory is a mount point that existed before the join, so it stays.
        }
    }

    private static JsonObject ToJson(JoinInput input) =>
        new()
        {
            ["pin"] = input.Pin.Value,
            ["name"] = input.Node.Name,
            ["ip"] = input.Node.Ip,
            ["role"] = input.Role.ToString(),
        };
}
