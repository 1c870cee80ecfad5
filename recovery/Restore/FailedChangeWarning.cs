using System.Globalization;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Members;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// Warns of a backup whose spec holds a change that had failed, or had not run yet. A new machine starts with that spec, and has no
/// revision to fall back to. It is no refusal, because the change may work there. Pure.
/// </summary>
internal static class FailedChangeWarning
{
    /// <returns>One warning, or none if the latest revision had worked on some node.</returns>
    public static IEnumerable<string> Of(ControlPlaneInSnapshot facts)
    {
        if (facts.ControlPlaneNodes.Any(node => node.Status?.LastGoodRevision == facts.LatestRevision) || StateOf(facts) is not { } state)
            yield break;

        yield return TerminalLine.Of($"latest change in this backup, revision {facts.LatestRevision}, {state}. ")
            + "Unless `cpctl restore --patch` corrects it, a new machine may not start. An earlier backup or moment does not have it";
    }

    private static string? StateOf(ControlPlaneInSnapshot facts)
    {
        var (cluster, latest) = (facts.ControlPlane, facts.LatestRevision.ToString(CultureInfo.InvariantCulture));
        if (facts.ControlPlaneNodes.FirstOrDefault(node => node.Status?.FailedRevision == facts.LatestRevision) is { } failed)
            return $"had failed on {failed.Metadata.Name}: {FirstAndLastLine(failed.Status!.FailureReason ?? "no reason was given")}";
        if (cluster.Status?.RevisionCanaries?.FirstOrDefault(canary => canary.HasLeft && canary.Id == latest) is { } replaced)
            return $"had failed on {replaced.Node}: {FirstAndLastLine(replaced.Problem ?? "the node was lost")}";

        return cluster.Status?.ProvenGeneration < cluster.Metadata.Generation ? "had not yet worked on any node" : null;
    }

    private static string FirstAndLastLine(string text) => text.Split('\n') is [var first, .., var last] ? $"{first} {last}" : text;
}
