namespace Cpctl.Api.Contract.Resources;

/// <summary>The keys of the cluster as of one change of them.</summary>
public sealed record KeysStatus
{
    /// <summary>Counts the changes of any key; 0 as bootstrap made them.</summary>
    public long Generation { get; set; }

    /// <summary>Those that were ever rotated.</summary>
    public IReadOnlyList<KeyRingStatus> Lines { get; set; } = [];

    /// <summary>Where the KMS plugins listen that encryption keys need; null when none does.</summary>
    public IReadOnlyList<string>? KmsEndpoints { get; set; }

    public KeyRingStatus? KeyRing(string name) => Lines.FirstOrDefault(line => line.Name == name);
}

/// <summary>The generations of one kind of key, by fingerprint: never the keys themselves.</summary>
public sealed record KeyRingStatus
{
    /// <summary>As in <c>cpctl certs rotate</c>.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// The key that signs or encrypts: SHA-256 of its certificate or public half, 64 hexadecimal digits; an encryption key's name.
    /// </summary>
    public string Active { get; set; } = "";

    /// <summary>Trusted, not signing yet.</summary>
    public string? Next { get; set; }

    /// <summary>No longer signing, still trusted.</summary>
    public string? Retired { get; set; }

    /// <summary>Every key that is trusted, in no order that means anything.</summary>
    public IEnumerable<string> Accepted() => new[] { Active, Next, Retired }.OfType<string>();
}

/// <summary>The rotation that is under way, or the last one.</summary>
public sealed record KeyRotationStatus
{
    /// <summary>Id of the request that it carries out.</summary>
    public string Id { get; set; } = "";

    /// <summary>What is rotated, as in <c>cpctl certs rotate</c>.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// Generation of the signers when it began; null for one that an earlier cpctl began, or that goes on after the object was made again.
    /// </summary>
    public long? Generation { get; set; }

    /// <summary>Trusting, Reissuing, Dropping or Complete; Refused when the authority that was brought can't be used.</summary>
    public string Step { get; set; } = "";

    /// <summary>Who or what the step waits for, by name; why it was refused.</summary>
    public string? Waiting { get; set; }

    /// <summary>When the step began.</summary>
    public DateTimeOffset? Since { get; set; }

    /// <summary>Since when every node accepts the next key.</summary>
    public DateTimeOffset? TrustedAt { get; set; }

    /// <summary>Since when nothing more is produced with the old key.</summary>
    public DateTimeOffset? MovedAt { get; set; }

    public DateTimeOffset? StartedAt { get; set; }

    public DateTimeOffset? CompletedAt { get; set; }
}
