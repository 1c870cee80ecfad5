namespace Cpctl.Api.Contract.Resources;

/// <summary>The state of a trial: a reversible minor upgrade in which the new control plane emulates the old minor version.</summary>
public sealed record UpgradeTrialStatus
{
    /// <summary>The new Kubernetes version that the trial runs, in the format of spec.version.</summary>
    public string Version { get; set; } = "";

    /// <summary>The Kubernetes version before the trial, in the format of spec.version. Undoing the trial returns to it.</summary>
    public string From { get; set; } = "";

    /// <summary>The minor version that the new control plane emulates, such as 1.33. It is that of <see cref="From"/>.</summary>
    public string EmulatedVersion { get; set; } = "";

    /// <summary>One of <see cref="TrialPhases"/>.</summary>
    public string Phase { get; set; } = "";

    public DateTimeOffset? StartedAt { get; set; }

    /// <summary>When the operator will make the upgrade final (commit it) if the cluster is healthy; null if a user must decide.</summary>
    public DateTimeOffset? EndsAt { get; set; }

    public string? Message { get; set; }

    /// <summary>The etcd version before the trial. etcd stays at this minor version until the upgrade is made final (committed).</summary>
    public string? Etcd { get; set; }

    /// <summary>The time since which every control-plane node has run <see cref="Version"/>; null until all of them do.</summary>
    public DateTimeOffset? RunningSince { get; set; }

    /// <summary>The health checks that failed before the trial (see <see cref="UpdateTarget.KnownProblems"/>); null until run.</summary>
    public IReadOnlyList<string>? KnownProblems { get; set; }

    /// <summary>Whether the trial was undone, so nodes stay at <see cref="From"/> while <see cref="Version"/> is still requested.</summary>
    public bool Rejected { get; set; }
}

public static class TrialPhases
{
    public const string RollingOut = "RollingOut";
    public const string Running = "Running";
    public const string Committing = "Committing";
    public const string Committed = "Committed";
    public const string Undoing = "Undoing";
    public const string Undone = "Undone";

    extension(UpgradeTrialStatus trial)
    {
        /// <summary>Whether the upgrade trial is still undecided: neither made final (committed) nor undone.</summary>
        public bool IsOpen => trial.Phase is TrialPhases.RollingOut or TrialPhases.Running;

        public bool IsCommitted => trial.Phase is TrialPhases.Committing or TrialPhases.Committed;
    }
}
