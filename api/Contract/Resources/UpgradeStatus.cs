namespace Cpctl.Api.Contract.Resources;

/// <summary>The latest upgrade rehearsal (a test on copied data) and trial (a reversible upgrade). Each is patched separately.</summary>
public sealed record UpgradeStatus
{
    public RehearsalStatus? Rehearsal { get; set; }

    public UpgradeTrialStatus? Trial { get; set; }
}

/// <summary>The result of running a new release on a copy of the cluster's data.</summary>
public sealed record RehearsalStatus
{
    public string Version { get; set; } = "";

    public string From { get; set; } = "";

    /// <summary>A hash of the control-plane components' settings and images that the rehearsal (a test on copied data) ran with.</summary>
    public string? SpecHash { get; set; }

    /// <summary>One of <see cref="RehearsalPhases"/>.</summary>
    public string Phase { get; set; } = "";

    public string? Node { get; set; }

    public DateTimeOffset? StartedAt { get; set; }

    public DateTimeOffset? FinishedAt { get; set; }

    public string? Message { get; set; }

    public IReadOnlyList<RehearsalFinding> Findings { get; set; } = [];
}

/// <summary>A difference between the new and the current release, found by running the new release on a copy of the data.</summary>
public sealed record RehearsalFinding
{
    public string Kind { get; set; } = "";

    public bool Harmful { get; set; }

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1720", Justification = "The API field has this name.")]
    public string Object { get; set; } = "";

    public string Message { get; set; } = "";
}

public static class RehearsalPhases
{
    public const string Running = "Running";
    public const string Passed = "Passed";
    public const string Harmful = "Harmful";

    /// <summary>The rehearsal (a test on copied data) could not be run, so it says nothing about the new release.</summary>
    public const string Failed = "Failed";

    /// <summary>The rehearsal repeatedly could not run, and spec.upgrade.rehearse is off, so the automatic update proceeds.</summary>
    public const string Skipped = "Skipped";
}
