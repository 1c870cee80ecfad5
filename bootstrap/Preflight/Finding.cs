namespace Cpctl.Bootstrap.Preflight;

/// <summary>One problem that a preflight check found on this machine, with its remedy.</summary>
public sealed record Finding(FindingLevel Level, string What, string Remedy)
{
    /// <summary>The name of the check that found it.</summary>
    public string Check { get; init; } = "";

    /// <summary>True for an error that <c>--ignore</c> downgraded to a warning.</summary>
    public bool IsIgnored { get; init; }

    public static Finding Warning(string what, string remedy) => new(FindingLevel.Warning, what, remedy);

    public static Finding Problem(string what, string remedy) => new(FindingLevel.Problem, what, remedy);

    public static Finding Harm(string what, string remedy) => new(FindingLevel.Harm, what, remedy);
}

/// <summary>The severity of a finding.</summary>
public enum FindingLevel
{
    /// <summary>The finding is shown, and the command continues.</summary>
    Warning,

    /// <summary>The command can't succeed until the finding is corrected: exit code 1.</summary>
    Problem,

    /// <summary>The command would destroy or mix up existing data: exit code 3.</summary>
    Harm,
}
