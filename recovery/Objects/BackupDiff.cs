using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Objects;

/// <summary>
/// <c>cpctl backup diff</c>: the objects that differ between two points in time, or between a point in time and the running cluster.
/// </summary>
/// <param name="From">Describes the first point in time.</param>
/// <param name="To">Describes the second.</param>
/// <param name="Unreadable">The kinds that were not compared, each with the reason.</param>
public sealed record BackupDiff(string From, string To, IReadOnlyList<ObjectDifference> Changes, IReadOnlyList<string> Unreadable)
{
    /// <summary>A message that lists the selected namespaces and names that neither compared state has; null if there are none.</summary>
    public string? Unmatched { get; private init; }

    /// <param name="sources">One point in time to compare with the running cluster, or two.</param>
    /// <param name="connect">Connects to the running cluster.</param>
    /// <exception cref="CpctlException">As <see cref="BackupApiServer.OpenAsync"/>, or exit code 4: no cluster answers.</exception>
    public static async Task<BackupDiff> ReadAsync(
        BackupApiServer past,
        IReadOnlyList<BackupSource> sources,
        Func<KubernetesClient> connect,
        ObjectSelection selection,
        bool showsSecrets,
        bool hidesExplained,
        CancellationToken cancellationToken
    )
    {
        var (from, before) = await MomentAsync(sources[0]);
        var (to, after) = sources.Count > 1 ? await MomentAsync(sources[1]) : await ApiErrorTranslator.ExplainAsync(LiveAsync);
        selection.RequireKnown([.. before.Reader.Kinds, .. after.Reader.Kinds]);
        return new(
            from,
            to,
            [.. before.ChangesTo(after, showsSecrets, hidesExplained)],
            [
                .. before
                    .Reader.Unreadable.Concat(after.Reader.Unreadable)
                    .DistinctBy(kind => kind.Key)
                    .Select(kind => $"{kind.Key}: {kind.Value}"),
            ]
        )
        {
            Unmatched = selection.Unmatched([.. before.Selected, .. after.Selected]),
        };

        Task<(string, ObjectDiffSide)> MomentAsync(BackupSource source) =>
            past.ReadAsync(
                source,
                async served =>
                    (served.Display, await ObjectDiffSide.ReadAsync(served.Client, served.Snapshot, selection, cancellationToken)),
                cancellationToken
            );

        async Task<(string, ObjectDiffSide)> LiveAsync()
        {
            using var client = connect();
            return ("the running cluster", await ObjectDiffSide.ReadAsync(client, snapshot: null, selection, cancellationToken));
        }
    }
}
