namespace Cpctl.Api.Contract.Resources;

/// <summary>Scheduled backups.</summary>
public sealed record BackupSpec
{
    /// <summary>Cron, five fields; null makes backups on request only.</summary>
    public string? Schedule { get; set; }

    /// <summary>
    /// True makes none by the schedule, and no drill. A restore onto other machines sets it: the cluster of before may write to the same
    /// place.
    /// </summary>
    public bool Paused { get; set; }

    /// <summary>IANA name of the zone that the schedule's hours are of.</summary>
    public string TimeZone { get; set; } = "UTC";

    /// <summary>Whose keys open the bundles, age1….</summary>
    public IReadOnlyList<string> Recipients { get; set; } = [];

    /// <summary>True makes bundles in the clear; then there are no recipients.</summary>
    public bool Plaintext { get; set; }

    public BackupDestination Destination { get; set; } = new();

    public BackupRetention Retention { get; set; } = new();

    /// <summary>Null makes drills on request only.</summary>
    public DrillSpec? Drill { get; set; }
}

/// <summary>Where bundles are kept: one of these.</summary>
public sealed record BackupDestination
{
    /// <summary>On the control-plane nodes; may be shared between them.</summary>
    public string? Directory { get; set; }

    public S3Settings? S3 { get; set; }
}

/// <summary>A bucket of an S3-compatible store.</summary>
public sealed record S3Settings
{
    /// <summary>https://host[:port], or http.</summary>
    public string Endpoint { get; set; } = "";

    public string Bucket { get; set; } = "";

    /// <summary>Before the names of bundles, without slashes at its ends; null puts them at the top.</summary>
    public string? Prefix { get; set; }

    /// <summary>Part of every signature; most stores that are no cloud take any.</summary>
    public string Region { get; set; } = "us-east-1";

    /// <summary>True: https://host/bucket; false: https://bucket.host.</summary>
    public bool PathStyle { get; set; } = true;

    /// <summary>PEM; null means what cpctl's image trusts.</summary>
    public string? CaBundle { get; set; }

    /// <summary>Null takes the credentials of each node: a profile in /root/.aws, or the role of its instance.</summary>
    public S3CredentialsReference? CredentialsSecret { get; set; }
}

/// <summary>A Secret in namespace cpctl-system with the keys accessKeyID, secretAccessKey and, optionally, sessionToken.</summary>
public sealed record S3CredentialsReference
{
    public string Name { get; set; } = "";
}

/// <summary>Which bundles stay: those that any of these asks for. Zero asks for none; all zero keeps every bundle.</summary>
public sealed record BackupRetention
{
    /// <summary>The newest.</summary>
    public int Last { get; set; } = 10;

    /// <summary>The newest of each of the last hours that have one.</summary>
    public int Hourly { get; set; }

    /// <summary>The newest of each of the last days (UTC) that have one.</summary>
    public int Daily { get; set; } = 7;

    /// <summary>The newest of each of the last weeks (ISO, UTC) that have one.</summary>
    public int Weekly { get; set; } = 4;

    /// <summary>Above this the oldest go, whatever asks for them; 0 for no limit.</summary>
    public long MaxTotalBytes { get; set; }
}

/// <summary>Scheduled drills.</summary>
public sealed record DrillSpec
{
    /// <summary>Cron, five fields, by the backups' time zone.</summary>
    public string Schedule { get; set; } = "";
}
