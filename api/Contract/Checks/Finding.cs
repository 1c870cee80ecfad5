namespace Cpctl.Api.Contract.Checks;

/// <summary>
/// What a check found. This type is never serialized: each command and status field maps it to its own released JSON names.
/// </summary>
/// <param name="About">The node, component, field or API that it concerns; null for the whole machine or cluster.</param>
/// <param name="What">What was found and why, as a clause. It may quote text from the cluster.</param>
/// <param name="Remedy">What to do, as sentences; empty if there is nothing to add.</param>
public sealed record Finding(Severity Severity, string? About, string What, string Remedy)
{
    /// <summary>The name of the check that produced this finding; empty if that check has no name.</summary>
    public string Check { get; init; } = "";

    /// <summary>Whether the finding is reported without stopping anything, for example because of <c>--ignore</c>.</summary>
    public bool IsIgnored { get; init; }

    /// <summary>Whether the user must fix this finding by hand, even if the check can fix its other findings automatically.</summary>
    public bool IsManual { get; init; }

    /// <summary>Whether the finding is an error or worse, which stops an installation or an upgrade.</summary>
    public bool IsError => Severity <= Severity.Error;

    public static Finding Harm(string what, string remedy) => new(Severity.Harm, null, what, remedy);

    public static Finding Error(string what, string remedy) => new(Severity.Error, null, what, remedy);

    public static Finding Warning(string what, string remedy) => new(Severity.Warning, null, what, remedy);
}

/// <summary>How bad a finding is. The worst comes first, so sorting by severity gives the order of a report.</summary>
public enum Severity
{
    /// <summary>Continuing would destroy or mix up existing data.</summary>
    Harm,

    /// <summary>Something is broken or about to break, or the operation can't succeed.</summary>
    Error,

    /// <summary>The checked machine or cluster works, but an administrator has to act.</summary>
    Warning,

    /// <summary>The check could not run, so it says nothing about what it tests.</summary>
    Unchecked,

    /// <summary>The finding is informational and needs no action yet.</summary>
    Notice,
}
