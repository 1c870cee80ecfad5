using Cpctl.DevCluster.Load;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// Faults and interventions in random order on three nodes under load, several at once. After each round the cluster recovers; no
/// acknowledged write is lost, histories are linearizable, members are equal, and the status never says healthy for long while the
/// <see cref="Oracle"/> fails. The run reports its findings at the end: it goes on, on a new cluster if the old one does not recover.
/// docs/development.md describes its settings.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class RandomInterventionsTests(SharedCluster cluster)
{
    /// <summary>
    /// The number of rounds after which the load's writes are verified and a new load starts. This narrows down the cause of a finding.
    /// </summary>
    private const int RoundsOfALoad = 4;

    private static readonly TimeSpan UndoLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan SettleLimit = TimeSpan.FromMinutes(12);

    private static readonly LoadOptions Load = new()
    {
        EtcdWritesPerSecond = 6,
        EtcdWriters = 2,
        SharedKeyTurnsPerSecond = 1,
        ApiRequestsPerSecond = 1,
        RequestTimeout = TimeSpan.FromSeconds(10),
    };

    private readonly SoakSummary _summary = new(FaultSettings.Seed);

    [Fact]
    public async Task Interventions_InRandomOrder_CostNoDataAndTheStatusTellsTheTruth()
    {
        var catalogue = InterventionCatalogue.All.Where(one => FaultSettings.Selects(one.Name) && one.Applies(cluster)).ToArray();
        Assert.NotEmpty(catalogue);
        var random = new Random(FaultSettings.Seed);
        var rounds = InterventionOrder.Rounds(catalogue, FaultSettings.Rounds, FaultSettings.AtOnce, random);
        Log.Progress.Say(
            $"{rounds.Sum(round => round.Count)} faults of {catalogue.Length} in {rounds.Count} rounds, seed {FaultSettings.Seed}"
        );
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        foreach (var part in rounds.Chunk(RoundsOfALoad))
        {
            if (!await TryAsync("the load", () => UnderLoadAsync(part, random)))
                await ReinstallUnlessWholeAsync();
        }

        await TryAsync("the rotations", () => Eviction.EverythingIsRotatedAsync(cluster.Nodes[0]));

        // A round counts as recovered while a rotation runs, so one that hangs shows only here.
        await TryAsync("the end", () =>
            Eventually.HoldsAsync("no rotation or rollout is left", SettleLimit, async () =>
                await StatusClaim.OfAsync(cluster.Nodes[0]) is { IsComplete: true, Rotates: false } ? null : "one is under way"
            )
        );
        foreach (var line in _summary.Lines())
            Log.Progress.Say(line);
        Assert.True(_summary.Findings.Count == 0, string.Join(Environment.NewLine, _summary.Findings));
    }

    private async Task UnderLoadAsync(IReadOnlyList<Intervention>[] rounds, Random random)
    {
        await using var load = await ClusterLoad.StartAsync(cluster.Nodes, loadBalancer: null, Load, TestContext.Current.CancellationToken);
        await using var oracle = await Oracle.StartAsync(cluster.Nodes, cluster.Endpoint);
        var watch = new StatusWatch(cluster.Nodes, oracle, _summary);
        foreach (var round in rounds)
        {
            var findings = _summary.Findings.Count;
            var isWell = await RoundAsync(round, random.Next(cluster.Nodes.Count), watch);
            if (_summary.Findings.Count > findings)
                await Task.WhenAll(cluster.Nodes.Select(node => Evidence.KeepAsync(node, $"round-{_summary.Rounds}")));
            if (!isWell)
                Assert.Null(await LastingProblemAsync());
        }

        _summary.Pods += oracle.Pods;
        var report = await load.StopAsync(TimeSpan.Zero, TestContext.Current.CancellationToken);
        _summary.Loads.Add(report);
        foreach (var finding in report.Findings)
            _summary.Find(finding);
    }

    /// <returns>Whether the cluster is well again.</returns>
    private async Task<bool> RoundAsync(IReadOnlyList<Intervention> round, int node, StatusWatch watch)
    {
        var started = _summary.Clock.Now;
        Log.Progress.Say($"round {++_summary.Rounds}, on {cluster.Nodes[node].Name}");
        var begun = new Stack<(Intervention Fault, InterventionTarget Target)>();
        foreach (var fault in round)
        {
            var target = new InterventionTarget(cluster, cluster.Nodes[node], _summary.Done.Count + 1);
            begun.Push((fault, target));
            Log.Progress.Say($"{target.Number}: {fault}");
            if (await TryAsync(fault.Name, () => fault.DoAsync(target)))
                _summary.Done.Add(fault);
        }

        await TryAsync("the status", () => watch.UntilNamedAsync(begun));
        foreach (var (fault, target) in begun.Where(one => one.Fault.UndoAsync is not null))
        {
            // A member or a runtime that was killed in the same round may not be back yet.
            await TryAsync($"undoing '{fault}'", () =>
                Eventually.RetryAsync("its script succeeds", UndoLimit, () => fault.UndoAsync!(target))
            );
        }

        var undone = _summary.Clock.Now;
        var isWell = await TryAsync("recovery", () => watch.UntilWellAsync(round.Any(one => one.Name == ObjectInterventions.NodesDeleted)));
        foreach (var (fault, target) in begun.Where(one => one.Fault.CheckAsync is not null))
            await TryAsync(fault.Name, () => fault.CheckAsync!(target));
        Log.Progress.Say(
            $"faults for {(undone - started).TotalSeconds:0} s, recovery for {(_summary.Clock.Now - undone).TotalSeconds:0} s"
        );
        return isWell;
    }

    /// <summary>Records a failure as a finding, so that the run can go on.</summary>
    private async Task<bool> TryAsync(string what, Func<Task> action)
    {
        try
        {
            await action();
            return true;
        }
        catch (Exception finding) when (!TestContext.Current.CancellationToken.IsCancellationRequested)
        {
            _summary.Find($"{what}: {finding.Message}");
            return false;
        }
    }

    /// <summary>Returns what would make every later round fail too: a missing component, or a status that stays unhealthy.</summary>
    private async Task<string?> LastingProblemAsync() =>
        await StatusClaim.OfAsync(cluster.Nodes[0]) is { IsHealthy: false } claim
            ? string.Join("; ", claim.Lines)
            : await ControlPlaneHealth.ProblemOrSilenceAsync(cluster.Nodes);

    private async Task ReinstallUnlessWholeAsync()
    {
        if (await LastingProblemAsync() is not { } problem)
            return;
        Log.Progress.Say($"installing a new cluster, because this one does not recover: {problem}");
        _summary.Reinstallations++;
        await cluster.InstallAsync(olderRelease: false);
    }
}
