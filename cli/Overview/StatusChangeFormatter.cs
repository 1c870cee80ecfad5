using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Status;
using Cpctl.Overview.Views;

namespace Cpctl.Cli.Overview;

/// <summary>Turns a sequence of cluster views into one line for each change. Everything in the first view counts as a change.</summary>
internal sealed class StatusChangeFormatter
{
    private const string Problem = "problem: ";

    private Dictionary<string, string> _facts = [];
    private bool _isLost;

    public IEnumerable<string> Next(OverviewSnapshot snapshot)
    {
        var (wasLost, before) = (_isLost, _facts);
        _isLost = snapshot.Lost is not null;
        if (snapshot is not { Lost: null, Picture: { } picture })
            return wasLost ? [] : [$"connection lost: {snapshot.Lost}"];

        var facts = Facts(picture).DistinctBy(fact => fact.Key, StringComparer.Ordinal).ToList();
        _facts = facts.ToDictionary(fact => fact.Key, fact => fact.Line, StringComparer.Ordinal);
        return
        [
            .. wasLost ? ["connected: the API server answers"] : Array.Empty<string>(),
            .. facts.Where(fact => before.GetValueOrDefault(fact.Key) != fact.Line).Select(fact => fact.Line),
            .. before
                .Keys.Except(_facts.Keys, StringComparer.Ordinal)
                .Select(key =>
                    key.StartsWith(Problem, StringComparison.Ordinal) ? $"resolved: {before[key][Problem.Length..]}" : $"{key}: no longer"
                ),
        ];
    }

    private static IEnumerable<(string Key, string Line)> Facts(ClusterOverview picture)
    {
        var status = picture.Status;
        yield return Fact("health", status.Health == ClusterHealthState.Healthy ? "healthy" : "degraded");
        foreach (var problem in status.Problems)
            yield return (Problem + problem, Problem + problem);
        foreach (var node in status.Nodes)
        {
            yield return Fact(
                $"node {node.Name}",
                string.Join(
                    ", ",
                    new[]
                    {
                        node.Ready ? "ready" : "not ready",
                        $"revision {StatusScreenRenderer.Revision(node)}",
                        $"etcd {StatusScreenRenderer.Member(status, node)}",
                        $"components {StatusScreenRenderer.Components(node)}",
                    }
                )
            );
        }

        if (picture.AddressHolder is { } holder)
            yield return Fact("virtual address", $"on {holder}");
        if (StatusScreenRenderer.Workers(picture) is { } workers)
            yield return Fact("workers", workers);
        yield return Fact("rollout", picture.Rollout.Reason);
        if (status.Rotation is { } rotation)
            yield return Fact($"rotation of {rotation.Name}", $"{rotation.Step}{(rotation.Waiting is null ? "" : ": ")}{rotation.Waiting}");
        yield return Fact("gate", status.Gate?.Holder is { } held ? $"{held.Node} holds it for {held.Reason}" : "free");
        foreach (var waiting in status.Gate?.Waiting ?? [])
            yield return Fact($"{waiting.Node} waits with {waiting.Reason}", waiting.WaitsFor);
        if (picture.Backups?.NewestAt is { } backup)
            yield return Fact("newest backup", Rfc3339.Seconds(backup));
    }

    private static (string, string) Fact(string key, string? value) => (key, $"{key}: {value}");
}
