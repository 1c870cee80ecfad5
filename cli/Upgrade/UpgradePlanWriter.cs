using Cpctl.Api.Contract.Checks;
using Cpctl.Cli.Terminal;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Cli.Upgrade;

internal static class UpgradePlanWriter
{
    public static void Write(TerminalWriter output, UpgradePlan plan)
    {
        output.WriteLine(
            plan switch
            {
                { IsPossible: false } => "refused",
                { ChangesAnything: false } => "nothing to do: the cluster already runs these versions",
                _ => "possible",
            }
        );
        WriteFindings(output, plan.Findings);
        WriteComponents(output, plan);
        if (plan.Images.Count > 0)
            WriteImages(output, plan);
        if (plan.Apis.Count > 0)
            WriteApis(output, plan);
    }

    public static void WriteFindings(TerminalWriter output, IEnumerable<Finding> findings)
    {
        foreach (var finding in findings)
        {
            output.WriteLine(
                $"  {Level(finding.Severity)}: {finding.About}: {finding.What}.{(finding.Remedy.Length == 0 ? "" : " " + finding.Remedy)}"
            );
        }
    }

    private static void WriteComponents(TerminalWriter output, UpgradePlan plan)
    {
        var table = new TextTable("COMPONENT", "FROM", "TO", "NODES");
        foreach (var change in plan.Components)
        {
            table.Add(
                change.Component,
                string.Join(", ", change.From),
                change.To is null ? "(the node's own package)"
                    : change.Changes ? change.To
                    : "unchanged",
                string.Join(", ", change.Nodes)
            );
        }
        table.WriteSection(output);
    }

    private static void WriteImages(TerminalWriter output, UpgradePlan plan)
    {
        var table = new TextTable("IMAGE", "ON", "NOT YET ON", "UNKNOWN ON");
        foreach (var image in plan.Images.GroupBy(presence => presence.Image, StringComparer.Ordinal))
        {
            string Where(bool? present) =>
                string.Join(", ", image.Where(presence => presence.Present == present).Select(presence => presence.Node));
            table.Add(image.Key, Where(true), Where(false), Where(null));
        }

        table.WriteSection(output);
    }

    private static void WriteApis(TerminalWriter output, UpgradePlan plan)
    {
        output.WriteLine();
        if (!plan.Apis.Any(use => use.IsUsed))
        {
            output.WriteLine($"{plan.Apis.Count} API versions are removed; no client is known to use them.");
            return;
        }

        output.WriteLine($"{plan.Apis.Count} API versions are removed; these are in use:");
        var table = new TextTable("API", "RESOURCE", "REMOVED IN", "WRITTEN OBJECTS", "REQUESTED", "INSTEAD");
        foreach (var use in plan.Apis.Where(use => use.IsUsed))
        {
            table.Add(
                use.Api.ApiVersion,
                use.Api.Resource,
                $"v1.{use.Api.RemovedIn}",
                $"{use.Objects}",
                use.Requested ? "yes" : "no",
                use.Api.Instead ?? "(nothing)"
            );
        }
        table.Write(output);
    }

    public static string Level(Severity severity) =>
        severity switch
        {
            <= Severity.Error => "refused",
            Severity.Warning => "warning",
            _ => "note",
        };
}
