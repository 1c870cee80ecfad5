using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Signers;

internal sealed class EncryptionKeyDocument
{
    public required string Name { get; init; }
    public required EncryptionProvider Provider { get; init; }
    public required byte[] Secret { get; init; }

    /// <summary>The resources that the key encrypts besides Secrets; null when there are none, and in files of an earlier cpctl.</summary>
    public IReadOnlyList<string>? Resources { get; init; }

    /// <summary>The KMS plugin that holds the key; null for a local key.</summary>
    public KmsSpec? Kms { get; init; }
}
