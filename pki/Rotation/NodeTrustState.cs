namespace Cpctl.Pki.Rotation;

/// <summary>
/// Which old and new keys of a rotation a node accepts and uses. It reflects what the node's components have loaded, not the files on disk.
/// </summary>
/// <param name="Name">The node's name, for messages.</param>
/// <param name="Accepts">The keys that all of the node's components accept; null until the node first reports.</param>
/// <param name="ProducesWith">The key that the node signs or encrypts with; null for a worker, which does neither.</param>
/// <param name="Uses">The keys that signed the certificates which the node presents.</param>
internal sealed record NodeTrustState(string Name, IReadOnlySet<string>? Accepts, string? ProducesWith, IReadOnlySet<string> Uses)
{
    /// <summary>Whether the node accepts certificates, tokens or values signed or encrypted with <paramref name="key"/>.</summary>
    internal bool IsReadyFor(string key) => Accepts?.Contains(key) == true;

    /// <summary>
    /// Whether the node signs or encrypts only with the key <paramref name="active"/>, and presents only certificates signed by that key.
    /// </summary>
    internal bool HasMovedTo(string active) =>
        Accepts is not null && (ProducesWith is null || ProducesWith == active) && Uses.All(key => key == active);
}
