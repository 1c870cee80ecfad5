namespace Cpctl.Updates.Verification;

/// <summary>One check of a verification.</summary>
/// <param name="Name">One of <see cref="CheckNames"/>.</param>
/// <param name="Outcome">How it ended.</param>
/// <param name="Time">How long it took.</param>
/// <param name="Detail">What was found, as a clause.</param>
/// <param name="Problems">What is wrong; empty unless it failed.</param>
public sealed record CheckResult(string Name, CheckOutcome Outcome, TimeSpan Time, string Detail, IReadOnlyList<CheckProblem> Problems);

/// <summary>Something that does not work, and what to do about it.</summary>
/// <param name="Node">The affected node; null if the problem is not specific to one.</param>
/// <param name="What">What does not work and why, as a clause.</param>
/// <param name="Remedy">What to do, as a sentence.</param>
public sealed record CheckProblem(string? Node, string What, string Remedy)
{
    /// <summary>Whether a failed request kept the check from running, so that it says nothing about what it tests.</summary>
    public bool IsUnchecked { get; init; }
}

/// <summary>How a check ended.</summary>
public enum CheckOutcome
{
    Passed,
    Failed,

    /// <summary>The cluster lacks the feature that the check tests.</summary>
    Skipped,
}

/// <summary>Names of checks; stable, scripts read them.</summary>
public static class CheckNames
{
    /// <summary>The API server answers.</summary>
    public const string Api = "api";

    /// <summary>A Secret is written, and read as it was written.</summary>
    public const string Secrets = "secrets";

    /// <summary>A watch delivers a new ConfigMap.</summary>
    public const string Watch = "watch";

    /// <summary>A Deployment gets its pod.</summary>
    public const string Controllers = "controllers";

    /// <summary>The scheduler assigns a pod to a node.</summary>
    public const string Scheduler = "scheduler";

    /// <summary>Every node starts a pod.</summary>
    public const string Nodes = "nodes";

    /// <summary>The API server gets logs from every node.</summary>
    public const string Logs = "logs";

    /// <summary>A command runs in a pod on every node.</summary>
    public const string Exec = "exec";

    /// <summary>Pods reach those on other nodes.</summary>
    public const string PodNetwork = "pod-network";

    /// <summary>A Service answers on every node.</summary>
    public const string Services = "services";

    /// <summary>Pods on every node resolve the name of a Service.</summary>
    public const string Dns = "dns";

    /// <summary>Everything that was created is deleted.</summary>
    public const string CleanUp = "clean-up";
}
