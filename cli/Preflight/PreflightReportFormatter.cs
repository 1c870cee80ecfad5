using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Preflight;

internal static class PreflightReportFormatter
{
    public static void Write(TerminalWriter output, PreflightReport report)
    {
        foreach (var finding in report.Findings)
        {
            output.WriteLine(
                $"{Level(finding)}: {finding.Check}: {new IndentedText(finding.What, 2)}\n  do: {new IndentedText(finding.Remedy, 4)}"
            );
        }
        if (report.Fixable.Count > 0)
            output.WriteLine($"`cpctl preflight --fix` corrects {string.Join(", ", report.Fixable)}.");
        var (errors, warnings) = (report.Blocking.Count, report.Warnings.Count());
        output.WriteLine(
            $"This machine is {(errors == 0 ? "ready" : "not ready")}: {Count(errors, "error")}, {Count(warnings, "warning")}."
        );
    }

    public static JsonObject ToJson(PreflightReport report) =>
        new()
        {
            ["ready"] = report.Blocking.Count == 0,
            ["items"] = new JsonArray([
                .. report.Findings.Select(finding =>
                    (JsonNode)
                        new JsonObject
                        {
                            ["check"] = finding.Check,
                            ["level"] = Level(finding),
                            ["message"] = finding.What,
                            ["remedy"] = finding.Remedy,
                            ["ignored"] = finding.IsIgnored,
                            ["fixable"] = !finding.IsManual && report.Fixable.Contains(finding.Check),
                        }
                ),
            ]),
        };

    private static string Level(Finding finding) => finding.IsError ? "error" : "warning";

    private static string Count(int number, string of) => number == 1 ? $"1 {of}" : $"{number} {of}s";
}
