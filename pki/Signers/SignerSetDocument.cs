using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Signers;

/// <summary>signers.json. Classes, not records: a record's ToString would print the keys.</summary>
internal sealed class SignerSetDocument
{
    public required int Version { get; init; }
    public required Guid ClusterId { get; init; }
    public required AuthorityKeyRingDocument Cluster { get; init; }
    public required AuthorityKeyRingDocument Etcd { get; init; }
    public required AuthorityKeyRingDocument FrontProxy { get; init; }
    public required ServiceAccountsDocument ServiceAccounts { get; init; }
    public required EncryptionDocument Encryption { get; init; }

    /// <summary>Absent in sets from before anything was rotated.</summary>
    public long Generation { get; set; }

    /// <summary>Absent in sets from before anything was rotated.</summary>
    public string? RotationId { get; set; }

    /// <summary>Absent until a second rotation.</summary>
    public IReadOnlyList<string>? EarlierRotationIds { get; set; }

    /// <summary>Absent in sets from before what is published was signed.</summary>
    public bool? Authenticated { get; set; }
}

internal sealed class AuthorityKeyRingDocument
{
    public required AuthorityDocument Active { get; init; }
    public AuthorityDocument? Next { get; init; }
    public IReadOnlyList<AuthorityDocument> Retired { get; set; } = [];
}

internal sealed class AuthorityDocument
{
    public required string Certificate { get; init; }

    /// <summary>Absent for one that signed itself.</summary>
    public string? Issuers { get; init; }
    public required string Key { get; init; }
}

internal sealed class ServiceAccountsDocument
{
    public required string Active { get; init; }
    public string? Next { get; init; }
    public IReadOnlyList<string> RetiredPublicKeys { get; set; } = [];
}

internal sealed class EncryptionDocument
{
    public required EncryptionKeyDocument Active { get; init; }
    public EncryptionKeyDocument? Next { get; init; }
    public IReadOnlyList<EncryptionKeyDocument> Retired { get; set; } = [];
}

internal sealed class EncryptionKeyDocument
{
    public required string Name { get; init; }
    public required EncryptionProvider Provider { get; init; }
    public required byte[] Secret { get; init; }

    /// <summary>Null in what an earlier cpctl wrote, and when it encrypts only Secrets.</summary>
    public IReadOnlyList<string>? Resources { get; init; }

    /// <summary>Null for a key that is here.</summary>
    public KmsSpec? Kms { get; init; }
}
