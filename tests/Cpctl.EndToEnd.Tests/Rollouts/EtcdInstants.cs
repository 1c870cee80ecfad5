using Cpctl.DevCluster.Load;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>Asserts that API requests failed only while etcd's leader changed or a member stopped. See docs/rollouts.md.</summary>
internal static class EtcdInstants
{
    /// <summary>
    /// The error texts that are tolerated during an etcd restart. A stopping member breaks a request's connection or stream. A leader that
    /// hands over drops its own proposals (ErrProposalDropped) and forwarded ones, which then time out.
    /// </summary>
    private static readonly string[] Known =
    [
        "etcdserver: leader changed",
        "transport is closing",
        "transport: missing content-type field",
        "missing HTTP content-type",
        "raft proposal dropped",
        "etcdserver: request timed out",
    ];

    /// <summary>
    /// Asserts that only tolerated etcd errors occurred, at most two for each restart or leader election. A busy machine can cause extra
    /// elections.
    /// </summary>
    /// <param name="report">Of clients that used the API meanwhile.</param>
    /// <param name="restarts">How many etcds were restarted.</param>
    /// <param name="cutsPerWay">See <see cref="LoadReport.Faults"/>.</param>
    public static void AreAllThatFailed(LoadReport report, int restarts, int cutsPerWay = 0)
    {
        NothingIsLost.In(report);
        var faults = report.Faults(cutsPerWay);
        Log.Progress.Say($"{faults.Count} of {report.Api.Sum(route => route.Requests)} requests failed: {string.Join("; ", faults)}");
        var unexpected = faults.Where(fault => !Known.Any(known => fault.Contains(known, StringComparison.Ordinal))).ToList();
        Assert.True(unexpected.Count == 0, string.Join(Environment.NewLine, unexpected));
        Assert.True(
            faults.Count <= 2 * Math.Max(restarts, report.Elections),
            $"{report.Elections} elections, {restarts} restarts of etcd:{Environment.NewLine}{string.Join(Environment.NewLine, faults)}"
        );
    }
}
