namespace Cpctl.Pki.Rotation;

/// <summary>The names of a key rotation's steps in the status. Scripts may depend on them.</summary>
public static class RotationStepNames
{
    /// <summary>Every node receives the next CA or key to accept. Components that cannot reload it restart, one node at a time.</summary>
    public const string Trusting = "Trusting";

    /// <summary>The new key signs or encrypts; whatever the old key signed or encrypted is replaced or expires.</summary>
    public const string Reissuing = "Reissuing";

    /// <summary>Nothing uses the old CA or key any more, and every node stops accepting it.</summary>
    public const string Dropping = "Dropping";

    public const string Complete = "Complete";

    /// <summary>The user-supplied CA cannot be used; nothing was changed, and this rotation is over.</summary>
    public const string Refused = "Refused";

    /// <summary>The steps of a successful rotation, in order.</summary>
    public static IReadOnlyList<string> All { get; } = [Trusting, Reissuing, Dropping, Complete];
}
