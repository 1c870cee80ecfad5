namespace Cpctl.Api.Contract.Resources;

/// <summary>A minor upgrade whose control plane first emulates the previous minor version.</summary>
public sealed record TrialStatus
{
    /// <summary>The release on trial, in the format of spec.version.</summary>
    public string Version { get; set; } = "";

    /// <summary>The release to which an undo returns, in the format of spec.version.</summary>
    public string From { get; set; } = "";

    /// <summary>The minor version of <see cref="From"/>, such as 1.33.</summary>
    public string EmulatedVersion { get; set; } = "";

    /// <summary>One of <see cref="TrialPhases"/>.</summary>
    public string Phase { get; set; } = "";

    public DateTimeOffset? StartedAt { get; set; }

    /// <summary>When the operator commits the trial if the cluster is healthy; null if it waits for a person.</summary>
    public DateTimeOffset? EndsAt { get; set; }

    public string? Message { get; set; }

    /// <summary>The etcd version from before the trial. Its minor version stays until the commit.</summary>
    public string? Etcd { get; set; }

    /// <summary>Since when every control-plane node runs <see cref="Version"/>; null until then.</summary>
    public DateTimeOffset? RunningSince { get; set; }

    /// <summary>The checks that failed before the trial, as in <see cref="UpdateTarget.KnownProblems"/>; null until they ran.</summary>
    public IReadOnlyList<string>? KnownProblems { get; set; }

    /// <summary>Whether nodes stay at <see cref="From"/> after an undo, although <see cref="Version"/> is still asked for.</summary>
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

    extension(TrialStatus trial)
    {
        /// <summary>Whether the trial has been neither committed nor undone.</summary>
        public bool IsOpen => trial.Phase is TrialPhases.RollingOut or TrialPhases.Running;

        public bool IsCommitted => trial.Phase is TrialPhases.Committing or TrialPhases.Committed;
    }
}
