namespace Cpctl.Api.Contract.Resources;

/// <summary>The progress of the continuous backup, as reported by the agent of the node that writes it.</summary>
public sealed record ContinuousBackupStatus
{
    /// <summary>The name of the node that writes the continuous backup and reports this status.</summary>
    public string Node { get; set; } = "";

    /// <summary>Whether the node that writes the continuous backup is out of disk space; the operator then assigns another.</summary>
    public bool DiskFull { get; set; }

    public IReadOnlyList<BackupSegmentsStatus> Destinations { get; set; } = [];
}

/// <summary>The state of the continuous backup's segment files at one destination.</summary>
public sealed record BackupSegmentsStatus
{
    public string Location { get; set; } = "";

    /// <summary>The continuous backup can restore every etcd write before this time; null if it can restore none.</summary>
    public DateTimeOffset? StoredAt { get; set; }

    /// <summary>The last etcd revision that the continuous backup has stored.</summary>
    public long? Revision { get; set; }

    /// <summary>Why the continuous backup does not store etcd's changes at this destination.</summary>
    public string? Message { get; set; }

    /// <summary>Why the continuous backup needs a new full backup from the operator; null if it needs none.</summary>
    public string? NeedsBundle { get; set; }

    /// <summary>The last few time ranges within spec.backup.continuous.keepFor that can be restored, sorted oldest first.</summary>
    public IReadOnlyList<RestorableRangeStatus>? Spans { get; set; }
}

/// <summary>A time range in which the cluster can be restored to any point.</summary>
public sealed record RestorableRangeStatus
{
    public DateTimeOffset From { get; set; }

    public DateTimeOffset Until { get; set; }

    /// <summary>The etcd revision at the end of the range.</summary>
    public long Revision { get; set; }

    /// <summary>The node that wrote the end of the range. If the destination is a local directory, the files are on that node.</summary>
    public string Node { get; set; } = "";
}

/// <summary>The node that the operator has assigned to the continuous backup.</summary>
public sealed record BackupSegmentWriterStatus
{
    public string Node { get; set; } = "";

    /// <summary>Since when the continuous backup has had an assigned node. Moving it to another node does not reset this time.</summary>
    public DateTimeOffset Since { get; set; }
}
