namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>The operator among 1,000 workers, 5,000 leases and 100,000 other objects.</summary>
[Trait("Category", "Unit")]
public sealed class GrowthTests
{
    private const int Workers = 1000;

    /// <summary>A period in which every agent reports once and every polling loop of the operator runs.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(45);

    /// <summary>The time for which controllers wait to batch further changes.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    [Fact]
    public void Start_AThousandWorkers_ListsThemOnceInPagesAndKeepsWhatItReads()
    {
        using var simulated = new SimulatedOperator(Workers);

        var start = simulated.Start().Traffic;

        Assert.Equal([500, 500, 3], Pages(start, "nodes"));

        // The last is the control plane's, for its agents' roles.
        Assert.Equal([500, 500, 3, GeneratedCluster.ControlPlaneNodes], Pages(start, "controlplanenodes"));
        Assert.Equal(0, start.Foreign);

        // The API hands out 13 KiB for each node, of which most are images and managed fields.
        Assert.InRange(simulated.CachedBytes / Workers, 1024, 4096);
        Assert.Equal(Workers, (int)simulated.Api.Get("nodepools", GeneratedCluster.Pool)["status"]!["ready"]!);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Rest_AHundredTimesTheWorkers_CausesTheSameReconcilesAndRequests()
    {
        var (few, many) = (AtRest(10), AtRest(Workers));

        Assert.NotEmpty(few.Reconciles);
        Assert.Equal(few.Reconciles, many.Reconciles);
        Assert.Equal(few.Traffic.Requests, many.Traffic.Requests);
        Assert.Equal(few.Traffic.Pages, many.Traffic.Pages);
        Assert.Equal(0, many.Traffic.Foreign);
        Assert.Equal(["controlplanes"], many.Traffic.Writes.Distinct());
    }

    [Fact]
    public void Report_AWorkerHasAProblem_ReachesTheStatusAtOnceAndNotTheRollout()
    {
        using var simulated = new SimulatedOperator(workers: 10);
        simulated.Start();
        simulated.Pass(Moment);

        simulated.Api.Put(simulated.Cluster.Report(7, endpointProblem: "no route to host"));
        var after = simulated.Pass(Moment);

        Assert.Contains("worker-0007 can", $"{simulated.Api.Get("controlplanes", "cluster")["status"]}", StringComparison.Ordinal);

        // The one is for the status that was written.
        Assert.Equal(1, after.Reconciles["rollout"]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Join_FiveTimesTheWorkersAtOnce_CostsAtMostFiveTimesAsMuch()
    {
        var (few, many) = (JoiningWorkers.Measure(100), JoiningWorkers.Measure(500));

        TestContext.Current.TestOutputHelper!.WriteLine($"{JoiningWorkers.Describe(100, few)}\n{JoiningWorkers.Describe(500, many)}");
        Assert.InRange(many.Traffic.Requests, few.Traffic.Requests, 5 * few.Traffic.Requests);
        Assert.InRange(many.Traffic.Bytes, few.Traffic.Bytes, 5.5 * few.Traffic.Bytes);

        // Allocations stand for the processor's work, and do not depend on the machine's load.
        Assert.InRange(many.Cost.Allocated, few.Cost.Allocated, 5.5 * few.Cost.Allocated);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void OsUpdate_FourTimesTheWorkers_CostsAtMostFourTimesAsMuch() => UpdatingWorkers.AssertLinear(40, maxUnavailable: 4);

    private static IEnumerable<int> Pages(ApiTraffic traffic, string plural) =>
        traffic.Pages.Where(page => page.Plural == plural).Select(page => page.Objects);

    private static Period AtRest(int workers)
    {
        using var simulated = new SimulatedOperator(workers);
        simulated.Start();

        // The first status adds an entry to the history.
        simulated.Pass(5 * Moment);
        var rest = simulated.Pass(Round);
        Assert.Empty(simulated.Failures);
        return rest;
    }
}
