namespace Cpctl.Api.Contract.Resources;

public sealed record EtcdSpec : ComponentSpec
{
    private bool _isVersionOfUpdate;

    /// <summary>
    /// The etcd version, with an optional build suffix as in image tags: 3.5.24-0. Null means the default for the Kubernetes release.
    /// <see cref="SupportedReleases"/>.EtcdVersion returns the version that runs.
    /// </summary>
    public string? Version { get; set; }

    public long QuotaBackendBytes { get; set; } = 2147483648;

    /// <summary>The interval of the etcd leader's heartbeats, as a Go duration.</summary>
    public string HeartbeatInterval { get; set; } = "100ms";

    /// <summary>
    /// How long members wait for a heartbeat before they elect another leader, as a Go duration; at least five heartbeat intervals.
    /// </summary>
    public string ElectionTimeout { get; set; } = "1s";

    public int SnapshotCount { get; set; } = 10000;

    /// <summary>How much history etcd keeps, as a Go duration; 0 leaves compaction to the API server.</summary>
    public string AutoCompactionRetention { get; set; } = "0";

    public DefragmentationSpec Defragmentation { get; set; } = new();

    /// <summary>
    /// Whether the user's spec names an etcd version; false if only an automatic update filled in <see cref="Version"/>. This is a method
    /// because a property would be serialized as an API field.
    /// </summary>
    internal bool IsVersionWritten() => !string.IsNullOrEmpty(Version) && !_isVersionOfUpdate;

    internal EtcdSpec WithVersionOfUpdate(string version) => this with { Version = version, _isVersionOfUpdate = !IsVersionWritten() };
}

/// <summary>The policy for defragmenting the etcd members' databases.</summary>
public sealed record DefragmentationSpec
{
    /// <summary>Whether members are defragmented automatically. If false, that happens only on request and after NOSPACE alarms.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>A member is defragmented when at least this percentage of its database is unused.</summary>
    public int FragmentationPercent { get; set; } = 45;

    /// <summary>Databases smaller than this are not defragmented.</summary>
    public long MinimumSizeBytes { get; set; } = 104857600;
}
