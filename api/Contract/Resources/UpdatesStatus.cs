namespace Cpctl.Api.Contract.Resources;

/// <summary>The known releases and the one chosen for an update. A newly elected operator resumes from this state.</summary>
public sealed record UpdatesStatus
{
    /// <summary>The URL of the release index that this status is based on. Sequence numbers are comparable only within one index.</summary>
    public string Source { get; set; } = "";

    /// <summary>The sequence number of the newest accepted release index; older ones are rejected. Null before the first.</summary>
    public long? Sequence { get; set; }

    /// <summary>When the operator last accepted a release index or, if it never has, when it began checking for one.</summary>
    public DateTimeOffset? LastLookAt { get; set; }

    /// <summary>The release that could be installed; null when there is none.</summary>
    public AvailableRelease? Available { get; set; }

    /// <summary>What prevents the operator from installing the available release; null if nothing does.</summary>
    public UpdateBlocker? Blocked { get; set; }

    /// <summary>The vulnerabilities that later patch releases of the running versions fix, according to the release index.</summary>
    public IReadOnlyList<string> MissingSecurityFixes { get; set; } = [];

    /// <summary>
    /// The release that the operator has chosen as an automatic update; null for none. Its versions override lower versions in the spec;
    /// see <see cref="EffectiveSpec"/>.
    /// </summary>
    public UpdateTarget? Target { get; set; }

    /// <summary>The release that ran before the current update. The cluster returns to it if the update fails.</summary>
    public UpdateTarget? Previous { get; set; }

    /// <summary>Releases that failed in this cluster, oldest first.</summary>
    public IReadOnlyList<FailedRelease> Failed { get; set; } = [];
}

/// <summary>A release that this cluster does not run yet.</summary>
public sealed record AvailableRelease
{
    public string Name { get; set; } = "";

    /// <summary>The Kubernetes version, in the format of spec.version.</summary>
    public string Kubernetes { get; set; } = "";

    /// <summary>The etcd version, in the format of spec.etcd.version.</summary>
    public string Etcd { get; set; } = "";

    /// <summary>The cpctl version, from <see cref="Release.Cpctl"/>.</summary>
    public string? Cpctl { get; set; }

    public IReadOnlyList<string> SecurityFixes { get; set; } = [];

    /// <summary>The pinned images, as in <see cref="UpdateTarget.Images"/>. A rehearsal (a test on copied data) runs them.</summary>
    public IReadOnlyList<string> Images { get; set; } = [];
}

public sealed record UpdateBlocker
{
    /// <summary>A one-word, machine-readable reason why the update is blocked.</summary>
    public string Reason { get; set; } = "";

    /// <summary>A human-readable list of everything that blocks the update.</summary>
    public string Message { get; set; } = "";
}

/// <summary>The release of Kubernetes, etcd and cpctl that an automatic update installs, with the update's progress.</summary>
public sealed record UpdateTarget
{
    public string Name { get; set; } = "";

    /// <summary>The Kubernetes version, in the format of spec.version.</summary>
    public string Kubernetes { get; set; } = "";

    /// <summary>The etcd version, in the format of spec.etcd.version.</summary>
    public string Etcd { get; set; } = "";

    /// <summary>The pinned images, in the format of <see cref="Release.Images"/>.</summary>
    public IReadOnlyList<string> Images { get; set; } = [];

    /// <summary>The cpctl image, in the format of spec.images.cpctl; null leaves cpctl as it is.</summary>
    public string? CpctlImage { get; set; }

    /// <summary>
    /// The version, with an optional <c>@digest</c>, at which kubelets are held because this release's kubelet failed; null if kubelets are
    /// updated with the release.
    /// </summary>
    public string? KubeletTag { get; set; }

    public DateTimeOffset? SetAt { get; set; }

    /// <summary>
    /// How many nodes had been updated when the update's health checks last passed. It counts control-plane nodes until
    /// <see cref="CompletedAt"/> is set, and kubelets afterwards. Null until the checks first run, which is before any node is updated.
    /// </summary>
    public int? Verified { get; set; }

    /// <summary>
    /// The health checks that already failed before the update began, as <c>CHECK</c> or <c>CHECK/NODE</c>. Their failures do not fail the
    /// update.
    /// </summary>
    public IReadOnlyList<string> KnownProblems { get; set; } = [];

    /// <summary>When all control-plane nodes had been updated to the release; null until then.</summary>
    public DateTimeOffset? CompletedAt { get; set; }

    /// <summary>When the kubelets and all workers had been updated too, which ends the update; null until then.</summary>
    public DateTimeOffset? FinishedAt { get; set; }
}

/// <summary>A release that a node rolled back, or whose update failed the cluster's health checks.</summary>
public sealed record FailedRelease
{
    public string Name { get; set; } = "";

    public DateTimeOffset? At { get; set; }

    public string Message { get; set; } = "";

    /// <summary>When the operator retries this release; null (never) unless a missing image or package may be the cause.</summary>
    public DateTimeOffset? RetryAt { get; set; }
}
