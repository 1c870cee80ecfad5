namespace Cpctl.Pki.Rotation;

/// <summary>A use of a retired key that nodes do not report, such as unexpired tokens or values encrypted with it.</summary>
/// <param name="Key">The retired key's fingerprint or name.</param>
/// <param name="What">Describes the use in messages, such as "8105 Secrets" or "tokens until 14:00".</param>
/// <param name="CanBeReplaced">Whether the data can be rewritten with the new key now; otherwise the rotation waits.</param>
/// <param name="Until">When the use ends by itself or should be checked again; null to check at the next poll.</param>
internal sealed record RetiredKeyUse(string Key, string What, bool CanBeReplaced, DateTimeOffset? Until = null);
