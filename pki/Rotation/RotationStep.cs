namespace Cpctl.Pki.Rotation;

/// <summary>What a rotation does next. Each step applies at most one transition to the published ring.</summary>
internal abstract record RotationStep
{
    private RotationStep() { }

    /// <summary>No rotation is under way.</summary>
    internal sealed record Nothing : RotationStep;

    /// <param name="Reason">A sentence that names what the rotation waits for.</param>
    internal sealed record Wait(string Reason) : RotationStep;

    /// <summary><see cref="KeyRing.Activate"/>.</summary>
    internal sealed record Activate : RotationStep;

    /// <summary>Rewrites stored data that was produced with the retired key, such as encrypted values.</summary>
    internal sealed record Replace(string What) : RotationStep;

    /// <summary><see cref="KeyRing.Drop"/>.</summary>
    internal sealed record Drop : RotationStep;
}

/// <summary>How far a rotation has got.</summary>
internal enum RotationPhase
{
    /// <summary>None is under way.</summary>
    Stable,

    /// <summary>Nodes are learning to accept the next key; the old key still produces.</summary>
    Publishing,

    /// <summary>The new key produces, and what the old one has produced is replaced; both are accepted.</summary>
    Replacing,
}
