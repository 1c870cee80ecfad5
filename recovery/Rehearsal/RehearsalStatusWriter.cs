using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>The one writer of status.upgrade.rehearsal. It runs on the node that rehearses, in its agent or in a command.</summary>
public static class RehearsalStatusWriter
{
    private const int MostFindings = 20;
    private const int MostNamed = 3;
    private const int LongestMessage = 500;

    public static RehearsalStatus Begun(ControlPlaneSpec candidate, string? from, string? node, DateTimeOffset now) =>
        new()
        {
            Version = candidate.Version,
            From = from ?? "",
            SpecHash = RehearsalHold.Hash(candidate),
            Phase = RehearsalPhases.Running,
            Node = node,
            StartedAt = Rfc3339.WholeSecond(now),
        };

    /// <summary>Returns the status of a finished rehearsal. It keeps only the first findings, the harmful ones before the others.</summary>
    public static RehearsalStatus Finished(RehearsalStatus begun, IReadOnlyList<RehearsalFinding> findings, DateTimeOffset now)
    {
        var harm = findings.Where(finding => finding.Harmful).Select(finding => Cut($"{finding.Object}: {finding.Message}")).ToList();
        var more = harm.Count > MostNamed ? $"; and {harm.Count - MostNamed} more" : "";
        var kept = findings.OrderByDescending(finding => finding.Harmful).Take(MostFindings);
        return begun with
        {
            Phase = harm.Count > 0 ? RehearsalPhases.Harmful : RehearsalPhases.Passed,
            FinishedAt = Rfc3339.WholeSecond(now),
            Message = harm.Count > 0 ? string.Join("; ", harm.Take(MostNamed)) + more : "the rehearsal found no harm",
            Findings = [.. kept.Select(finding => finding with { Message = Cut(finding.Message) })],
        };
    }

    internal static RehearsalStatus Failed(RehearsalStatus begun, string why, DateTimeOffset now) =>
        begun with
        {
            Phase = RehearsalPhases.Failed,
            FinishedAt = Rfc3339.WholeSecond(now),
            Message = Cut($"on {begun.Node}, {why}"),
        };

    /// <param name="seen">The resourceVersion that the ControlPlane must still have; null for any.</param>
    /// <returns>False if the ControlPlane has changed since then.</returns>
    public static async Task<bool> WriteAsync(
        IKubernetesClient client,
        RehearsalStatus status,
        string? seen,
        CancellationToken cancellationToken
    )
    {
        var json = MergePatchValue.Whole(status, ApiJson.Default.RehearsalStatus);
        var patch = new JsonObject { ["status"] = new JsonObject { ["upgrade"] = new JsonObject { ["rehearsal"] = json } } };
        if (seen is not null)
            patch["metadata"] = new JsonObject { ["resourceVersion"] = seen };
        try
        {
            await client.MergePatchStatusAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
            return true;
        }
        catch (KubernetesApiException e) when (e.IsConflict)
        {
            return false;
        }
    }

    private static string Cut(string text) => text.Length > LongestMessage ? $"{text[..LongestMessage]}…" : text;
}
