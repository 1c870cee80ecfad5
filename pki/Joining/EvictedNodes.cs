using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Pki.Joining;

/// <summary>
/// The list of nodes that `cpctl node remove --evict` shut out. ConfigMap cpctl-system/evicted-nodes maps a ControlPlaneNode's uid to an
/// <see cref="EvictedNode"/>. The cpctl operator adds entries and never removes them.
/// </summary>
public sealed class EvictedNodes(IKubernetesClient client)
{
    private const string Name = "evicted-nodes";

    /// <exception cref="InvalidDataException">An entry is unreadable; no certificate is signed until it is fixed.</exception>
    public async Task<IReadOnlyList<EvictedNode>> ListAsync(CancellationToken cancellationToken) =>
        await TryListAsync(cancellationToken) ?? [];

    /// <returns>The evicted nodes; null if the ConfigMap does not exist, because no node was evicted yet or someone deleted it.</returns>
    /// <exception cref="InvalidDataException">An entry can't be read.</exception>
    public async Task<IReadOnlyList<EvictedNode>?> TryListAsync(CancellationToken cancellationToken) =>
        await client.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, Name, cancellationToken) is { } map
            ?
            [
                .. (map.Data ?? new Dictionary<string, string>(StringComparer.Ordinal))
                    .Select(entry => Read(entry.Key, entry.Value))
                    .OrderBy(node => node.EvictedAt),
            ]
            : null;

    /// <summary>Stores the entry, replacing any earlier one with the same uid.</summary>
    public async Task PutAsync(EvictedNode node, CancellationToken cancellationToken)
    {
        var text = JsonSerializer.Serialize(node, JoiningJson.Default.EvictedNode);
        var map = new ConfigMap
        {
            Metadata = new ObjectMeta { Name = Name, Namespace = WellKnownNames.SystemNamespace },
            Data = new Dictionary<string, string>(StringComparer.Ordinal) { [node.Uid] = text },
        };
        if (!await client.TryCreateAsync(ResourceTypes.ConfigMaps, map, cancellationToken))
        {
            var patch = new JsonObject { ["data"] = new JsonObject { [node.Uid] = text } };
            await client.MergePatchAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, Name, patch, cancellationToken);
        }
    }

    private static EvictedNode Read(string uid, string text)
    {
        try
        {
            var node = JsonSerializer.Deserialize(text, JoiningJson.Default.EvictedNode);
            return node?.Uid == uid
                ? node
                : throw new InvalidDataException($"ConfigMap {WellKnownNames.SystemNamespace}/{Name}: entry {uid} names another uid");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"ConfigMap {WellKnownNames.SystemNamespace}/{Name}: entry {uid} can't be read: {e.Message}", e);
        }
    }
}

/// <summary>The record of an evicted node, which identifies the machine even under another name.</summary>
public sealed record EvictedNode
{
    public required string Name { get; init; }

    /// <summary>The uid of the evicted node's ControlPlaneNode.</summary>
    public required string Uid { get; init; }

    /// <summary>The role that the evicted node had; one of <see cref="NodeRoles"/>.</summary>
    public required string Role { get; init; }

    public required DateTimeOffset EvictedAt { get; init; }

    /// <summary>
    /// The generation (change counter) of the cluster's CAs and keys when the node lost access to them. The node never saw the keys of a
    /// rotation that began at this generation or later. A counter is used instead of a time, because the nodes' clocks may differ. Null if
    /// an older cpctl release evicted the node.
    /// </summary>
    public long? Generation { get; init; }

    /// <summary>Fingerprint of the node's identity key, if it was recorded.</summary>
    public string? Key { get; init; }

    /// <summary>Fingerprint of the public key to which the node's copy of the cluster's CA keys was encrypted; null for workers.</summary>
    public string? Sealing { get; init; }

    /// <summary>
    /// Ids of the bootstrap tokens that existed when the node lost its access, and that it may have read. They are listed rather than
    /// selected by creation time, because the API server's and the operator's clocks may differ. Null until they are known.
    /// </summary>
    public IReadOnlyList<string>? Tokens { get; init; }

    /// <summary>The rotations still needed to replace the keys that the node held, by name and in order.</summary>
    public IReadOnlyList<string> Unrotated { get; set; } = [];
}
