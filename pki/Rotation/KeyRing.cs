namespace Cpctl.Pki.Rotation;

/// <summary>
/// The active, next and retired keys of one kind (a CA, the service-account key or the encryption-at-rest key), as published to every node.
/// In the rotation code, to "produce" means to sign or encrypt with a key; to "accept" means to trust it or decrypt with it.
/// </summary>
/// <param name="Active">The key that signs or encrypts. Keys are named by fingerprint or id; a name is never reused.</param>
/// <param name="Next">The key that is accepted but does not sign or encrypt yet; null unless a rotation has begun.</param>
/// <param name="Retired">The previous key, which is still accepted; null unless a rotation is about to end.</param>
internal sealed record KeyRing(string Active, string? Next = null, string? Retired = null)
{
    internal RotationPhase Phase =>
        Next is not null ? RotationPhase.Publishing
        : Retired is not null ? RotationPhase.Replacing
        : RotationPhase.Stable;

    /// <summary>The keys that nodes must trust or decrypt with: the active key, and the next and retired keys if there are any.</summary>
    internal IEnumerable<string> Accepted =>
        [Active, .. Next is null ? Array.Empty<string>() : [Next], .. Retired is null ? Array.Empty<string>() : [Retired]];

    /// <summary>
    /// Begins a rotation by adding the next key. Every node must accept that key before anything is signed or encrypted with it.
    /// </summary>
    /// <exception cref="InvalidOperationException">A rotation is already in progress.</exception>
    internal KeyRing Publish(string next) =>
        Phase == RotationPhase.Stable && next != Active
            ? this with
            {
                Next = next,
            }
            : throw new InvalidOperationException($"no rotation can begin while one is {Phase}, nor to the key that is active");

    /// <summary>Makes the next key the one that signs or encrypts, and retires the previous key, which is still accepted.</summary>
    /// <exception cref="InvalidOperationException">There is no next key.</exception>
    internal KeyRing Activate() =>
        Phase == RotationPhase.Publishing
            ? new KeyRing(Next!, Next: null, Retired: Active)
            : throw new InvalidOperationException($"there is no next key to activate: {Phase}");

    /// <summary>Ends the rotation: the retired key is no longer accepted.</summary>
    /// <exception cref="InvalidOperationException">There is no retired key.</exception>
    internal KeyRing Drop() =>
        Phase == RotationPhase.Replacing
            ? this with
            {
                Retired = null,
            }
            : throw new InvalidOperationException($"there is no key to drop: {Phase}");
}
