namespace Cpctl.Pki.Signers;

/// <summary>The keys for encryption at rest: the active key encrypts, and all keys decrypt.</summary>
public sealed class EncryptionKeys
{
    internal const string Secrets = "secrets";

    public required EncryptionKey Active { get; init; }

    /// <summary>The next key of a rotation, with which API servers can decrypt but do not encrypt yet.</summary>
    public EncryptionKey? Next { get; init; }

    /// <summary>The earlier keys that are still needed for decryption, newest first.</summary>
    public IReadOnlyList<EncryptionKey> Retired { get; init; } = [];

    /// <summary>Every resource that any of the keys encrypts, Secrets first.</summary>
    internal IReadOnlyList<string> Resources =>
        [Secrets, .. All.SelectMany(key => key.Resources).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>The endpoints of the KMS plugins that an API server needs for these keys.</summary>
    public IReadOnlyList<string> KmsEndpoints =>
        [.. All.Select(key => key.Kms?.Endpoint).OfType<string>().Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    public IEnumerable<EncryptionKey> All => [Active, .. Next is null ? Array.Empty<EncryptionKey>() : [Next], .. Retired];

    /// <summary>
    /// Returns the keys for an API server that can reach only <paramref name="kmsEndpoints"/>. A rotation's next key is omitted if it needs
    /// another KMS plugin: it has encrypted nothing yet, and an unreachable plugin would keep the server from becoming ready.
    /// </summary>
    internal EncryptionKeys Within(IReadOnlyList<string> kmsEndpoints) =>
        Next?.Kms is { } kms && !kmsEndpoints.Contains(kms.Endpoint, StringComparer.Ordinal)
            ? new EncryptionKeys { Active = Active, Retired = Retired }
            : this;
}
