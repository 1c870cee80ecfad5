namespace Cpctl.DevCluster.Load;

/// <summary>What the load's clients observed in an interval, and whether their acknowledged writes persisted.</summary>
/// <param name="Api">A summary for each route to the API.</param>
/// <param name="Watches">A summary for each watch.</param>
/// <param name="Etcd">A summary of all etcd writers together. Its gap is a time in which none of them could write.</param>
/// <param name="WorstEtcdClientGap">The longest time that any single client of etcd could not write.</param>
/// <param name="Acknowledged">The number of acknowledged etcd and API writes during the whole load.</param>
/// <param name="Elections">The number of etcd leader elections during the whole load, measured in Raft terms.</param>
/// <param name="Findings">Lost writes, missed events, members that differ, violations of linearizability; empty when all is well.</param>
public sealed record LoadReport(
    IReadOnlyList<RouteSummary> Api,
    IReadOnlyList<WatchSummary> Watches,
    RouteSummary Etcd,
    TimeSpan WorstEtcdClientGap,
    int Acknowledged,
    int Elections,
    IReadOnlyList<string> Findings
)
{
    /// <summary>The number of acknowledged writes that were missing at the end.</summary>
    public int Lost { get; init; }

    /// <summary>The number of operations on shared keys that were checked for linearizability.</summary>
    public int OperationsChecked { get; init; }

    /// <summary>Returns all faults: the findings, and every failed request to the API.</summary>
    /// <param name="cutsPerWay">
    /// The number of requests per kept connection that may be cut off without counting. An API server before 1.21 exits without flushing
    /// its last responses, so each replacement can cost such a client one.
    /// </param>
    public IReadOnlyList<string> Faults(int cutsPerWay = 0) =>
        [
            .. Findings,
            .. Api.Concat(Watches.Select(watch => watch.Events))
                .SelectMany(way =>
                    way.Failures.Except(way.Failures.Where(failed => failed.IsCut).Take(cutsPerWay))
                        .Select(failed => $"{way.Name} at {failed.Ended.TotalSeconds:0.0} s: {failed.Failure}")
                ),
        ];
}
