namespace Cpctl.Api.Contract.Resources;

/// <summary>How etcd runs.</summary>
public sealed record EtcdSpec : ComponentSpec
{
    private bool _isVersionOfUpdate;

    /// <summary>
    /// Version and, as image tags have it, an optional build suffix: 3.5.24-0. Null: the one that belongs to the release of Kubernetes.
    /// What runs is <see cref="SupportedReleases"/>.EtcdVersion.
    /// </summary>
    public string? Version { get; set; }

    public long QuotaBackendBytes { get; set; } = 2147483648;

    /// <summary>Go duration.</summary>
    public string HeartbeatInterval { get; set; } = "100ms";

    /// <summary>Go duration; at least five heartbeats.</summary>
    public string ElectionTimeout { get; set; } = "1s";

    public int SnapshotCount { get; set; } = 10000;

    /// <summary>Go duration of history to keep; 0 leaves compaction to the API server.</summary>
    public string AutoCompactionRetention { get; set; } = "0";

    public DefragmentationSpec Defragmentation { get; set; } = new();

    /// <summary>The user has written a version; an update may have raised it. A method: every property is a field of the API.</summary>
    internal bool IsVersionWritten() => !string.IsNullOrEmpty(Version) && !_isVersionOfUpdate;

    internal EtcdSpec WithVersionOfUpdate(string version) => this with { Version = version, _isVersionOfUpdate = !IsVersionWritten() };
}

/// <summary>When members' databases are rewritten without holes.</summary>
public sealed record DefragmentationSpec
{
    /// <summary>False leaves it to people and to NOSPACE alarms.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>Unused part of the database in percent from which on a member is defragmented.</summary>
    public int FragmentationPercent { get; set; } = 45;

    /// <summary>Smaller databases are left alone, in bytes.</summary>
    public long MinimumSizeBytes { get; set; } = 104857600;
}
