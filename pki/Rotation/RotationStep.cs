namespace Cpctl.Pki.Rotation;

/// <summary>
/// What a key rotation does next, such as activating the new key or dropping the old key. Each step changes the published keys at most
/// once.
/// </summary>
internal closed record RotationStep
{
    /// <summary>No rotation is under way.</summary>
    internal sealed record NoRotationInProgress : RotationStep;

    /// <param name="Reason">A sentence that names what the rotation waits for.</param>
    internal sealed record Wait(string Reason) : RotationStep;

    /// <summary>Starts signing or encrypting with the next key; see <see cref="KeyRing.Activate"/>.</summary>
    internal sealed record ActivateNextKey : RotationStep;

    /// <summary>Rewrites stored data that was signed or encrypted with the retired key, such as encrypted values.</summary>
    internal sealed record RewriteDataWithActiveKey(string What) : RotationStep;

    /// <summary>Stops accepting the retired key, which ends the key rotation; see <see cref="KeyRing.Drop"/>.</summary>
    internal sealed record DropRetiredKey : RotationStep;
}

internal enum RotationPhase
{
    /// <summary>No rotation is under way.</summary>
    Stable,

    /// <summary>Nodes are loading the next key so that they accept it; the old key still signs or encrypts.</summary>
    Publishing,

    /// <summary>The new key signs or encrypts, and whatever the old key signed or encrypted is replaced; both keys are accepted.</summary>
    Replacing,
}
