using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions.History;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Rollout;

/// <summary><c>cpctl rollout history</c> and <c>diff</c>: list the stored revisions, and show what each one changed.</summary>
internal sealed class RolloutHistoryHandler(IKubernetesClient api, CliConsole console)
{
    /// <summary>How many changes the table shows per revision. Further changes are only counted.</summary>
    private const int ShownChanges = 3;

    public async Task<int> ShowAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        var objects = new RolloutObjectReader(api);
        var history = RevisionHistory.Of(await objects.RevisionsAsync(cancellationToken), await objects.NodesAsync(cancellationToken));
        if (format != OutputFormat.Table)
        {
            ResultWriter.Write(console.Out, format, history, ResultJson.Default.RevisionHistory);
            return (int)ExitCode.Done;
        }

        var table = new TextTable("REVISION", "MADE", "COMPONENTS", "RUNS ON", "FAILED ON", "CHANGES");
        foreach (var entry in history.Items)
        {
            table.Add(
                entry.Revision.ToString(CultureInfo.InvariantCulture),
                entry.MadeAt is { } madeAt ? ReadableTime.Seconds(madeAt) : null,
                entry.Changes.Count == 0 ? null : string.Join(",", entry.Components),
                string.Join(",", entry.RunsOn),
                string.Join(",", entry.FailedOn),
                Summary(entry.Changes)
            );
        }

        table.Write(console.Out);
        return (int)ExitCode.Done;
    }

    /// <param name="from">The number of a stored revision.</param>
    /// <param name="to">The revision to compare with; null for the latest.</param>
    /// <param name="format">The table format prints the plain diff, which patch tools can read.</param>
    /// <exception cref="CpctlException">Exit code 2: there is no such revision (any more).</exception>
    public async Task<int> DiffAsync(long from, long? to, OutputFormat format, CancellationToken cancellationToken)
    {
        var kept = await new RolloutObjectReader(api).RevisionsAsync(cancellationToken);
        var diff = RevisionDiff.Between(Find(kept, from), Find(kept, to ?? (kept is [.., var latest] ? latest.Revision.Number : 0)));
        if (format != OutputFormat.Table)
        {
            ResultWriter.Write(console.Out, format, diff, ResultJson.Default.RevisionDiff);
        }
        else if (diff.Files.Count == 0)
        {
            await console.Error.WriteLineAsync($"revisions {diff.From} and {diff.To} have the same content");
        }
        else
        {
            foreach (var file in diff.Files)
                await console.Out.WriteAsync(file.Diff.EndsWith('\n') ? file.Diff : file.Diff + "\n");
        }

        return (int)ExitCode.Done;
    }

    private static string? Summary(IReadOnlyList<string> changes) =>
        changes.Count <= ShownChanges
            ? string.Join("; ", changes)
            : $"{string.Join("; ", changes.Take(ShownChanges))}; and {changes.Count - ShownChanges} more";

    private static Revision Find(IReadOnlyList<TimestampedRevision> kept, long number) =>
        kept.FirstOrDefault(one => one.Revision.Number == number)?.Revision
        ?? throw new CpctlException(
            ExitCode.BadInput,
            $"there is no revision {number}",
            kept.Count == 0
                ? "no revision has been made yet"
                : $"the stored revisions are {string.Join(", ", kept.Select(one => one.Revision.Number))}",
            "`cpctl rollout history` lists them."
        );
}
