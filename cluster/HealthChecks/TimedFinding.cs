using Cpctl.Api.Contract.Checks;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>A fault that a health check observes at the moment. It reaches the cluster's status once it has lasted long enough.</summary>
/// <param name="Key">Identifies the finding across observations, even if its message changes.</param>
/// <param name="Finding">The fault. Its check name becomes a condition's reason, and its text includes the remedy.</param>
/// <param name="ReportAfter">How long the finding must last.</param>
internal sealed record TimedFinding(string Key, Finding Finding, TimeSpan ReportAfter)
{
    private const int MaxQuoteLength = 300;

    public TimedFinding(string key, string reason, string message, TimeSpan reportAfter, Severity severity = Severity.Error)
        : this(key, new Finding(severity, null, message, Remedy: "") { Check = reason }, reportAfter) { }

    /// <summary>Joins the reason and message that another program gave into one short line.</summary>
    public static string Quote(string? reason, string? message)
    {
        var line = string.Join(": ", new[] { reason, message }.Where(part => !string.IsNullOrWhiteSpace(part)))
            .ReplaceLineEndings(" ")
            .Trim();
        return line.Length switch
        {
            0 => "no reason is given",
            > MaxQuoteLength => $"{line[..MaxQuoteLength]}...",
            _ => line,
        };
    }
}
