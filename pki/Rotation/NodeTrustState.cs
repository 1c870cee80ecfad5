namespace Cpctl.Pki.Rotation;

/// <summary>What a node has reported about one key ring. It reflects what the components have loaded, not the files on disk.</summary>
/// <param name="Name">The node's name, for messages.</param>
/// <param name="Accepts">Keys that every component of it accepts; null while it has not reported since it was admitted.</param>
/// <param name="ProducesWith">The key that it produces with; null for a worker, which produces nothing.</param>
/// <param name="Uses">The keys that signed the certificates which the node presents.</param>
internal sealed record NodeTrustState(string Name, IReadOnlySet<string>? Accepts, string? ProducesWith, IReadOnlySet<string> Uses)
{
    /// <summary>Whether the node accepts certificates, tokens or values produced with <paramref name="key"/>.</summary>
    internal bool IsReadyFor(string key) => Accepts?.Contains(key) == true;

    /// <summary>Whether the node produces with and presents only the key <paramref name="active"/>.</summary>
    internal bool HasMovedTo(string active) =>
        Accepts is not null && (ProducesWith is null || ProducesWith == active) && Uses.All(key => key == active);
}
