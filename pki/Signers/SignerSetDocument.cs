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

    /// <summary>Absent in sets that predate the signing of published signers.</summary>
    public bool? Authenticated { get; set; }
}
