namespace Cpctl.Api.Contract.Resources;

/// <summary>What the operator knows of releases, and which one it has chosen. Whoever leads next goes on from here.</summary>
public sealed record UpdatesStatus
{
    /// <summary>The URL that the rest is about: another index has numbers of its own.</summary>
    public string Source { get; set; } = "";

    /// <summary>Of the newest index that was accepted; an older one is refused. Null before the first.</summary>
    public long? Sequence { get; set; }

    /// <summary>When an index was accepted last; before the first, since when the operator looks for one.</summary>
    public DateTimeOffset? LastLookAt { get; set; }

    /// <summary>The release that could be installed; null when there is none.</summary>
    public AvailableRelease? Available { get; set; }

    /// <summary>What keeps the operator from installing it; null for nothing.</summary>
    public UpdateObstacle? Blocked { get; set; }

    /// <summary>What later releases of the same minor versions have corrected, as the index names it.</summary>
    public IReadOnlyList<string> MissingSecurityFixes { get; set; } = [];

    /// <summary>The release to whose versions those of the spec are raised; null for none. See <see cref="EffectiveSpec"/>.</summary>
    public UpdateTarget? Target { get; set; }

    /// <summary>What ran before the target: the cluster returns to it when the target fails.</summary>
    public UpdateTarget? Previous { get; set; }

    /// <summary>Releases that failed in this cluster, oldest first.</summary>
    public IReadOnlyList<FailedRelease> Failed { get; set; } = [];
}

/// <summary>A release that this cluster does not run yet.</summary>
public sealed record AvailableRelease
{
    public string Name { get; set; } = "";

    /// <summary>As spec.version.</summary>
    public string Kubernetes { get; set; } = "";

    /// <summary>As spec.etcd.version.</summary>
    public string Etcd { get; set; } = "";

    /// <summary>As <see cref="Release.Cpctl"/>.</summary>
    public string? Cpctl { get; set; }

    public IReadOnlyList<string> SecurityFixes { get; set; } = [];
}

/// <summary>Why an update waits.</summary>
public sealed record UpdateObstacle
{
    /// <summary>One word for programs.</summary>
    public string Reason { get; set; } = "";

    /// <summary>Everything that stands in the way, for people.</summary>
    public string Message { get; set; } = "";
}

/// <summary>A release that the operator has chosen.</summary>
public sealed record UpdateTarget
{
    public string Name { get; set; } = "";

    /// <summary>As spec.version.</summary>
    public string Kubernetes { get; set; } = "";

    /// <summary>As spec.etcd.version.</summary>
    public string Etcd { get; set; } = "";

    /// <summary>As <see cref="Release.Images"/>.</summary>
    public IReadOnlyList<string> Images { get; set; } = [];

    /// <summary>As spec.images.cpctl; null leaves cpctl as it is.</summary>
    public string? CpctlImage { get; set; }

    /// <summary>Version, and perhaps @digest, that kubelets keep because those of the release failed; null when they follow it.</summary>
    public string? KubeletTag { get; set; }

    public DateTimeOffset? SetAt { get; set; }

    /// <summary>
    /// How many nodes had changed when the cluster last passed its verification: control-plane nodes, and from <see cref="CompletedAt"/> on
    /// kubelets. Null until the cluster has been verified as it was before.
    /// </summary>
    public int? Verified { get; set; }

    /// <summary>Checks that failed before any node had changed, as CHECK or CHECK/NODE. They do not count against the release.</summary>
    public IReadOnlyList<string> KnownProblems { get; set; } = [];

    /// <summary>When every control-plane node ran it; null until then.</summary>
    public DateTimeOffset? CompletedAt { get; set; }

    /// <summary>When the kubelets had followed, too; null until then.</summary>
    public DateTimeOffset? FinishedAt { get; set; }
}

/// <summary>A release that a node gave up, or with which the cluster failed its verification.</summary>
public sealed record FailedRelease
{
    public string Name { get; set; } = "";

    public DateTimeOffset? At { get; set; }

    public string Message { get; set; } = "";

    /// <summary>From when on it is tried again, because its image or package may only have been missing; null for never.</summary>
    public DateTimeOffset? RetryAt { get; set; }
}
