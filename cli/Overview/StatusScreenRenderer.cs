using System.Globalization;
using Cpctl.Agent.VirtualIP;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.History;
using Cpctl.Cluster.Status;
using Cpctl.Overview.Views;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Overview;

/// <summary>Lays out a cluster view as lines for a terminal window. If they don't fit, the longest section is shortened first.</summary>
internal static class StatusScreenRenderer
{
    /// <summary>The number of screen lines taken by the "connection lost" message.</summary>
    public const int LostLines = 2;

    public static IReadOnlyList<string> Of(OverviewSnapshot snapshot, DateTimeOffset now, int width, int height)
    {
        List<List<string>> sections = snapshot.Picture is { } picture
            ?
            [
                [.. Head(picture.Status, width), .. picture.Hidden.Select(part => $"not shown: {part}")],
                Nodes(picture),
                [.. Work(picture, now)],
                [.. Gate(picture.Status, now), Backup(picture.Backups, now)],
            ]
            : [];
        if (snapshot.Lost is { } why)
            sections.Insert(0, [snapshot.At is { } at ? $"NO CONNECTION for {Age(now - at)}: what follows is old" : "NO CONNECTION", why]);
        sections.RemoveAll(section => section.Count == 0);

        var shown = sections.ConvertAll(section => section.Count);
        while (shown.Sum() + shown.Count - 1 > height && shown.Max() > 2)
            shown[shown.LastIndexOf(shown.Max())]--;
        return
        [
            .. sections
                .Zip(shown, (lines, count) =>
                    count < lines.Count ? lines.Take(count - 1).Append($"  … and {lines.Count - count + 1} more lines") : lines
                )
                .SelectMany(lines => lines.Prepend(""))
                .Skip(1)
                .Take(height)
                .Select(EscapedText.OfLine)
                .Select(line => line.Length > width ? $"{line[..Math.Max(0, width - 1)]}…" : line),
        ];
    }

    public static string Revision(NodeSummary node) =>
        node.CurrentRevision == node.TargetRevision
            ? $"{node.CurrentRevision}"
            : $"{(object?)node.CurrentRevision ?? "none"} > {node.TargetRevision}";

    public static string Member(StatusReport status, NodeSummary node) =>
        status.Etcd?.Members.FirstOrDefault(member => member.Name == node.Name) is { Healthy: false } ? "DOWN" : node.Etcd ?? "-";

    public static string Components(NodeSummary node) =>
        $"{node.Components.Count(one => one.Ready)}/{node.Components.Count}"
        + string.Concat(node.Components.Where(one => !one.Ready).Select((one, index) => $"{(index == 0 ? " without" : ",")} {one.Name}"));

    public static string? Workers(ClusterOverview picture) =>
        picture.Pools.SelectMany(pool => pool.Workers).ToList() switch
        {
            [] => null,
            [{ Ready: null }, ..] all => $"{all.Count}",
            var all when all.FindAll(one => one.Ready == false) is [_, ..] down =>
                $"{all.Count - down.Count} of {all.Count} ready; not {NameList.Of(down.Select(one => one.Name))}",
            var all => $"all {all.Count} ready",
        };

    private static IEnumerable<string> Head(StatusReport status, int width)
    {
        var cluster = status.Cluster!;
        var health = status.Health == ClusterHealthState.Healthy ? "healthy" : "DEGRADED";
        yield return $"{health}: {cluster.Name} at {cluster.Endpoint}, Kubernetes {cluster.Version}";

        // Wrap a problem's text instead of truncating it, because its remedy is at the end.
        foreach (var problem in status.Problems)
        {
            var line = "  -";
            foreach (var word in problem.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries))
            {
                if (line.Length > 3 && line.Length + word.Length >= width)
                {
                    yield return line;
                    line = "   ";
                }

                line += $" {word}";
            }

            yield return line;
        }
    }

    private static List<string> Nodes(ClusterOverview picture)
    {
        var (status, table) = (picture.Status, new TextTable("NODE", "READY", "REVISION", "ETCD", "COMPONENTS"));
        foreach (var node in status.Nodes)
        {
            var name = node.Name == picture.AddressHolder ? $"{node.Name} (VIP)" : node.Name;
            table.Add(name, node.Ready ? "yes" : "NO", Revision(node), Member(status, node), Components(node));
        }

        return [.. table.Lines(), .. Workers(picture) is { } workers ? [$"workers: {workers}"] : Array.Empty<string>()];
    }

    /// <summary>Returns the screen lines for each cluster operation in progress, with the steps that it has taken so far.</summary>
    private static IEnumerable<string> Work(ClusterOverview picture, DateTimeOffset now)
    {
        var rollout = picture.Rollout;
        var isRolling = rollout.Phase != RolloutPhase.Complete;
        if (isRolling)
        {
            yield return $"rollout: {rollout.Reason}";
            foreach (var node in rollout.Nodes.Any(node => node.CurrentRevision != rollout.LatestRevision) ? rollout.Nodes : [])
            {
                var step = picture.History.LastOrDefault(one => one.Node == node.Name && one.Revision == rollout.LatestRevision);
                yield return $"  {node.Name}: {node.State}{(step is null ? "" : $", {Took(step)}")}{Because(node.Why)}";
            }
        }

        foreach (var open in picture.History.Where(one => one is { Until: null, Revision: null }))
        {
            yield return open.Step is null ? $"{open.Title}: {Took(open)}" : open.Title;
            foreach (var step in picture.History.Where(one => one.Operation == open.Operation && one.Step is not null))
                yield return $"  {step.Step}: {Took(step)}{Because(step.Until is null ? picture.Status.Rotation?.Waiting : null)}";
        }

        static string Because(string? why) => why is null ? "" : $": {why}";

        string Took(HistoryEntry step) => step.Until is { } until ? $"took {Age(until - step.From)}" : $"for {Age(now - step.From)}";
    }

    private static IEnumerable<string> Gate(StatusReport status, DateTimeOffset now) =>
        (status.Gate?.Waiting ?? [])
            .Select(waiting => $"  {waiting.Node} waits with {waiting.Reason}: {waiting.WaitsFor}")
            .Prepend(
                status.Gate?.Holder is { } holder
                    ? $"gate: {holder.Node} holds it for {holder.Reason}, taken {Age(now - (holder.Since ?? now))} ago"
                    : "gate: free"
            );

    private static string Backup(BackupsView? backups, DateTimeOffset now) =>
        backups is null
            ? "backup: none is configured"
            : $"backup: {(backups.NewestAt is { } at ? $"the newest is {Age(now - at)} old" : "none yet")}"
                + (backups.StoredAt is { } stored ? $"; changes are stored up to {Age(now - stored)} ago" : "");

    private static string Age(TimeSpan age) =>
        age switch
        {
            { TotalMinutes: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, age.Seconds)}s"),
            { TotalHours: < 1 } => $"{age.Minutes}m{age.Seconds}s",
            { TotalDays: < 1 } => $"{age.Hours}h{age.Minutes}m",
            _ => $"{age.Days}d{age.Hours}h",
        };
}
