namespace Cpctl.Pki.Signers;

/// <summary>
/// The JSON format of signers.json, a node's copy of the cluster's CAs and keys. Not a record, whose ToString would print the keys.
/// </summary>
internal sealed class ClusterKeySetDocument
{
    public required int Version { get; init; }
    public required Guid ClusterId { get; init; }
    public required AuthorityKeyRingDocument Cluster { get; init; }
    public required AuthorityKeyRingDocument Etcd { get; init; }
    public required AuthorityKeyRingDocument FrontProxy { get; init; }
    public required ServiceAccountKeysDocument ServiceAccounts { get; init; }
    public required EncryptionKeysDocument Encryption { get; init; }

    /// <summary>The number of changes to the CAs and keys since bootstrap; absent in sets from before anything was rotated.</summary>
    public long Generation { get; set; }

    /// <summary>The id of the last rotation that began; absent in sets from before anything was rotated.</summary>
    public string? RotationId { get; set; }

    /// <summary>The ids of the rotations before the last one; absent until a second rotation.</summary>
    public IReadOnlyList<string>? EarlierRotationIds { get; set; }

    /// <summary>Whether the cluster's signers Secret is known to be signed; absent in sets that predate signing.</summary>
    public bool? Authenticated { get; set; }
}
