namespace Cpctl.Api.Contract.Resources;

/// <summary>A snapshot of which CA, signing and encryption keys the cluster uses and trusts, identified by their fingerprints.</summary>
public sealed record ClusterKeysStatus
{
    /// <summary>A counter that increases with every change of a CA, signing or encryption key; 0 after bootstrap.</summary>
    public long Generation { get; set; }

    /// <summary>One key ring (the active, next and retired key) for each kind of key that was ever rotated.</summary>
    public IReadOnlyList<KeyRingStatus> Lines { get; set; } = [];

    /// <summary>The endpoints of the KMS plugins that the encryption keys need; null if they need none.</summary>
    public IReadOnlyList<string>? KmsEndpoints { get; set; }

    public KeyRingStatus? KeyRing(string name) => Lines.FirstOrDefault(line => line.Name == name);
}

/// <summary>The fingerprints of the active, next and retired key of one kind. It never holds the keys themselves.</summary>
public sealed record KeyRingStatus
{
    /// <summary>The kind of key, as passed to <c>cpctl certs rotate</c>, such as etcd or service-account.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// Identifies the key that signs or encrypts now: SHA-256 of its certificate or public key as 64 hexadecimal digits, or an encryption
    /// key's name.
    /// </summary>
    public string Active { get; set; } = "";

    /// <summary>The next key, which is trusted but does not sign yet.</summary>
    public string? Next { get; set; }

    /// <summary>The previous key, which no longer signs but is still trusted.</summary>
    public string? Retired { get; set; }

    /// <summary>Returns every trusted key, in no particular order.</summary>
    public IEnumerable<string> Accepted() => new[] { Active, Next, Retired }.OfType<string>();
}

/// <summary>The key rotation that is under way, or the last one.</summary>
public sealed record KeyRotationStatus
{
    /// <summary>The id of the request that started this key rotation.</summary>
    public string Id { get; set; } = "";

    /// <summary>The kind of key that is rotated, as passed to <c>cpctl certs rotate</c>, such as etcd or service-account.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// The generation (change counter) of the cluster's keys when the rotation began. Null if an earlier cpctl release began the rotation,
    /// or the ControlPlane was recreated since.
    /// </summary>
    public long? Generation { get; set; }

    /// <summary>
    /// The key rotation's current step: Trusting (the new key), Reissuing (what the old key signed or encrypted), Dropping (the old key) or
    /// Complete. Refused means that the CA which the user supplied can't be used.
    /// </summary>
    public string Step { get; set; } = "";

    /// <summary>What the key rotation's current step waits for, or why the rotation was refused.</summary>
    public string? Waiting { get; set; }

    /// <summary>When the key rotation's current step began.</summary>
    public DateTimeOffset? Since { get; set; }

    /// <summary>The time by which all nodes trusted the rotation's new key.</summary>
    public DateTimeOffset? TrustedAt { get; set; }

    /// <summary>The time by which all nodes had stopped signing and encrypting with the old key.</summary>
    public DateTimeOffset? MovedAt { get; set; }

    public DateTimeOffset? StartedAt { get; set; }

    public DateTimeOffset? CompletedAt { get; set; }
}
