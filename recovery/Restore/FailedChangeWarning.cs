using System.Globalization;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Members;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// Warns of a backup whose spec holds a change that had failed. A new machine starts with that spec, and has no revision to fall back to.
/// It is no refusal, because the failure may have been that of one machine. Pure.
/// </summary>
internal static class FailedChangeWarning
{
    /// <returns>One warning, or none if the latest revision had not failed, or had worked on some node.</returns>
    public static IEnumerable<string> Of(ControlPlaneInSnapshot facts)
    {
        var latest = facts.LatestRevision.ToString(CultureInfo.InvariantCulture);
        if (facts.ControlPlaneNodes.Any(node => node.Status?.LastGoodRevision == facts.LatestRevision))
            return [];

        var fallenBack =
            from node in facts.ControlPlaneNodes
            where node.Status?.FailedRevision == facts.LatestRevision
            select (Node: node.Metadata.Name!, Why: node.Status!.FailureReason ?? "no reason was given");
        var replaced =
            from canary in facts.ControlPlane.Status?.RevisionCanaries ?? []
            where canary.HasLeft && canary.Id == latest
            select (canary.Node, Why: canary.Problem ?? "the node was lost");
        return from failure in fallenBack.Concat(replaced).Take(1)
            select EscapedText.OfLine(
                $"latest change in this backup, revision {latest}, had failed on {failure.Node}: {failure.Why.Split('\n')[0]}. "
                    + "A new machine may not start with it: choose an earlier backup or moment, or correct it with `cpctl restore --patch`"
            );
    }
}
