namespace Cpctl.Api.Contract.Resources;

/// <summary>Settings of backups: schedule, destination, encryption and retention.</summary>
public sealed record BackupSpec
{
    /// <summary>A five-field cron schedule; null makes backups on request only.</summary>
    public string? Schedule { get; set; }

    /// <summary>
    /// Suspends scheduled and continuous backups and test restores. A restore onto other machines sets this field, because the original
    /// cluster may still write to the same destination.
    /// </summary>
    public bool Paused { get; set; }

    /// <summary>The IANA name of the schedule's time zone.</summary>
    public string TimeZone { get; set; } = "UTC";

    /// <summary>The age public keys (age1…) that backups are encrypted to.</summary>
    public IReadOnlyList<string> Recipients { get; set; } = [];

    /// <summary>Whether backups are unencrypted, in which case there must be no recipients.</summary>
    public bool Plaintext { get; set; }

    /// <summary>Whether backup files (bundles) are compressed with zstd.</summary>
    public bool Compress { get; set; }

    public BackupDestination Destination { get; set; } = new();

    /// <summary>Further destinations that get a copy of every full and continuous backup file; null for none.</summary>
    public IReadOnlyList<BackupDestination>? AdditionalDestinations { get; set; }

    public BackupRetention Retention { get; set; } = new();

    /// <summary>The schedule of drills (test restores of a backup); null runs them on request only.</summary>
    public RestoreDrillSpec? Drill { get; set; }

    /// <summary>The continuous backup, which stores every etcd change between full backups; null turns it off.</summary>
    public ContinuousBackupSpec? Continuous { get; set; }

    /// <summary>All destinations, <see cref="Destination"/> first.</summary>
    public IReadOnlyList<BackupDestination> Destinations() => [Destination, .. AdditionalDestinations ?? []];
}

/// <summary>Where backups are stored. Exactly one property is set.</summary>
public sealed record BackupDestination
{
    /// <summary>A directory on the control-plane nodes, which may be shared between them.</summary>
    public string? Directory { get; set; }

    public S3Settings? S3 { get; set; }

    /// <summary>Whether the destination is an object store, and not a directory.</summary>
    public bool IsRemote() => S3 is not null;

    /// <summary>The directory or the s3:// URL, which identifies the destination in status and in commands.</summary>
    public string Location() => S3 is { } s3 ? $"s3://{s3.Bucket}/{s3.Prefix}".TrimEnd('/') : Directory ?? "";
}

/// <summary>A bucket of an S3-compatible store.</summary>
public sealed record S3Settings
{
    /// <summary>The URL of the S3 store: https://host[:port], or the same with http.</summary>
    public string Endpoint { get; set; } = "";

    public string Bucket { get; set; } = "";

    /// <summary>The key prefix of backups, without leading or trailing slashes; null stores them at the bucket's root.</summary>
    public string? Prefix { get; set; }

    /// <summary>The region in request signatures. Most self-hosted stores accept any value.</summary>
    public string Region { get; set; } = "us-east-1";

    /// <summary>Whether the bucket is addressed in the path (https://host/bucket) instead of the host name (https://bucket.host).</summary>
    public bool PathStyle { get; set; } = true;

    /// <summary>The S3 server's CA certificates as PEM; null uses the system's CAs (for an agent, those of its image).</summary>
    public string? CaBundle { get; set; }

    /// <summary>
    /// The Secret with the S3 credentials. If null, each node uses its local credentials: a profile in /root/.aws, or its instance role.
    /// </summary>
    public S3CredentialsReference? CredentialsSecret { get; set; }
}

/// <summary>A Secret in namespace cpctl-system with the keys accessKeyID, secretAccessKey and, optionally, sessionToken.</summary>
public sealed record S3CredentialsReference
{
    public string Name { get; set; } = "";
}

/// <summary>
/// Which backups to keep: those that any of the counts below selects. A count of 0 selects none, but if all are 0, every backup is kept.
/// </summary>
public sealed record BackupRetention
{
    /// <summary>The number of newest backups to keep.</summary>
    public int Last { get; set; } = 10;

    /// <summary>Keeps the newest backup of each of the last N hours that have one.</summary>
    public int Hourly { get; set; }

    /// <summary>Keeps the newest backup of each of the last N days (UTC) that have one.</summary>
    public int Daily { get; set; } = 7;

    /// <summary>Keeps the newest backup of each of the last N weeks (ISO, UTC) that have one.</summary>
    public int Weekly { get; set; } = 4;

    /// <summary>
    /// The size limit of all backups together. Above it, the oldest are deleted even if a retention rule selects them; 0 for no limit.
    /// </summary>
    public long MaxTotalBytes { get; set; }
}

/// <summary>The schedule of drills, which test that a backup can be restored.</summary>
public sealed record RestoreDrillSpec
{
    /// <summary>The five-field cron schedule of test restores, in the time zone of the backups.</summary>
    public string Schedule { get; set; } = "";
}

/// <summary>Settings of the continuous backup, which stores etcd's changes in segment files beside full backups.</summary>
public sealed record ContinuousBackupSpec
{
    /// <summary>How often etcd's changes are written to a new segment file, as a Go duration.</summary>
    public string Interval { get; set; } = "5s";

    /// <summary>How far back every point in time stays restorable, as a Go duration.</summary>
    public string KeepFor { get; set; } = "24h";

    /// <summary>Whether the continuous backup includes changes of Event objects.</summary>
    public bool Events { get; set; }

    /// <summary>Whether the continuous backup includes changes of Lease objects.</summary>
    public bool Leases { get; set; }
}
