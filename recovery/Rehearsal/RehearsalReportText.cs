using Cpctl.Api.Contract.Text;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>Writes a rehearsal's report for the person who decides about the upgrade.</summary>
public static class RehearsalReportText
{
    private const int Examples = 5;

    /// <summary>Returns the verdict, the findings by kind, and what was not rehearsed. Each line ends with a line break.</summary>
    public static string Of(RehearsalReport report)
    {
        var verdict =
            report.IsHarmful ? "found harm"
            : report.Findings.Count > 0 ? "found differences, but no harm"
            : "found no difference";
        List<string> lines = [$"The rehearsal of {report.Version} on a copy of the cluster at {report.From} {verdict}."];
        foreach (var alike in report.Findings.GroupBy(finding => (finding.Harmful, finding.Kind)))
        {
            lines.AddRange(["", $"{(alike.Key.Harmful ? "Harm" : "Remark")}: {Title(alike.Key.Kind)} ({alike.Count()})"]);
            lines.AddRange(alike.Take(Examples).Select(finding => $"  {finding.Object}: {finding.Message}"));
            if (alike.Skip(Examples).Count() is > 0 and var more)
                lines.Add($"  and {more} more");
        }

        lines.AddRange(["", "Not rehearsed:", .. report.NotRehearsed.Select(gap => $"  {gap}")]);
        return string.Concat(lines.Select(line => EscapedText.OfLines(line.Replace("\n", "\n    ", StringComparison.Ordinal)) + "\n"));
    }

    private static string Title(string kind) =>
        kind switch
        {
            "ComponentNotStarted" => "components that do not start",
            "Rollout" => "workloads that would roll out",
            "PodsDeleted" => "pods that would be deleted",
            "Unreadable" => "objects that no longer decode",
            "Invalid" => "objects that no longer validate",
            "ApiRemoved" => "APIs that are removed",
            "NodeLabel" => "scheduling rules that name a removed node label or taint",
            "DefaultChanged" => "defaults that change",
            "NotSettled" => "controllers that did not settle",
            _ => kind,
        };
}
