namespace Cpctl.Api.Contract.Resources;

/// <summary>The latest rehearsal and the latest trial of an upgrade. Each has one writer.</summary>
public sealed record UpgradeStatus
{
    public RehearsalStatus? Rehearsal { get; set; }

    public TrialStatus? Trial { get; set; }
}

/// <summary>The result of running a new release on a copy of the cluster's data.</summary>
public sealed record RehearsalStatus
{
    public string Version { get; set; } = "";

    public string From { get; set; } = "";

    /// <summary>Identifies the settings that were rehearsed.</summary>
    public string? SpecHash { get; set; }

    /// <summary>One of <see cref="RehearsalPhases"/>.</summary>
    public string Phase { get; set; } = "";

    public string? Node { get; set; }

    public DateTimeOffset? StartedAt { get; set; }

    public DateTimeOffset? FinishedAt { get; set; }

    public string? Message { get; set; }

    public IReadOnlyList<RehearsalFinding> Findings { get; set; } = [];
}

/// <summary>One way in which the new release treats the cluster differently from the present one.</summary>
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

    /// <summary>The rehearsal could not be done, so it says nothing about the release.</summary>
    public const string Failed = "Failed";

    /// <summary>The rehearsal has failed repeatedly, and the spec does not insist on one, so an automatic update goes on.</summary>
    public const string Skipped = "Skipped";
}
