using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Signers;

internal sealed class EncryptionKeyDocument
{
    public required string Name { get; init; }
    public required EncryptionProvider Provider { get; init; }
    public required byte[] Secret { get; init; }

    /// <summary>Null in what an earlier cpctl wrote, and when it encrypts only Secrets.</summary>
    public IReadOnlyList<string>? Resources { get; init; }

    /// <summary>Null for a local key.</summary>
    public KmsSpec? Kms { get; init; }
}
