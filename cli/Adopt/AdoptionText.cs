using System.Text;
using Cpctl.Adoption.Adopt;
using Cpctl.Adoption.Comparison;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Revisions.History;

namespace Cpctl.Cli.Adopt;

/// <summary>Formats an adoption plan as text. Items that need a decision come last, so that they stay visible in a terminal.</summary>
internal static class AdoptionText
{
    public static string Of(AdoptionPlan plan)
    {
        var text = new StringBuilder();
        Section(
            "The cluster gets this object",
            SensitiveValues
                .Hide(Yaml.Write(plan.ControlPlane))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(_ => plan.ControlPlane is not null)
        );
        Section(
            "NodePools keep the kubelet settings that differ between nodes",
            plan.Pools.Select(pool => $"{NameList.Of(pool.Nodes)}: {pool.Kubelet.ToJsonString()}")
        );
        foreach (var component in plan.Flags.GroupBy(change => change.Component, StringComparer.Ordinal))
            Section($"Flags of {component.Key}", component.SelectMany(Lines));
        Section(
            "The kubelet, certificates and listeners (any difference that is not shown returns a node to kubeadm)",
            from one in plan.Differences
            where one is not { Kind: NodeDifference.Flag, Component: not ComponentNames.Kubelet }
            select $"{one}"
        );
        Section("Left out", plan.LeftOut);
        Section("Risks", plan.Risks);
        Section("Refused", plan.Refusals);
        if (plan.Refusals.Count == 0)
        {
            var workers = plan.Workers.Count == 0 ? "" : $", then the workers {NameList.Of(plan.Workers)} in batches";
            text.Append(TerminalLine.Of($"The adoption takes {string.Join(", ", plan.Nodes)} one at a time{workers}.")).Append('\n');
        }

        return text.ToString();

        void Section(string title, IEnumerable<string> lines)
        {
            if (lines.Any())
                text.Append(title).Append(":\n").AppendJoin("", lines.Select(line => $"  {TerminalLine.Of($"{line}")}\n")).Append('\n');
        }
    }

    private static IEnumerable<string> Lines(FlagChange change)
    {
        if (change.Before is not null)
            yield return $"- --{change.Flag}={change.Before}";
        if (change.After is not null)
            yield return $"+ --{change.Flag}={change.After}";
    }
}
