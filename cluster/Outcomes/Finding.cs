namespace Cpctl.Cluster.Outcomes;

/// <summary>A fault that a health check observes at the moment. It reaches the cluster's status once it has lasted long enough.</summary>
/// <param name="Key">Identifies the finding across observations, even if its message changes.</param>
/// <param name="Reason">One word for programs.</param>
/// <param name="Message">The node or object, the cause and the remedy.</param>
/// <param name="ReportAfter">How long the finding must last.</param>
internal sealed record Finding(string Key, string Reason, string Message, TimeSpan ReportAfter)
{
    private const int MaxQuoteLength = 300;

    /// <summary>Whether the Node is Ready, and only under pressure. A kubelet usually ends that by evicting pods.</summary>
    public bool IsPressure { get; init; }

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
