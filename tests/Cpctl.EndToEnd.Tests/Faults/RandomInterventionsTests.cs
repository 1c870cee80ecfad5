using System.Globalization;
using Cpctl.DevCluster.Load;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// Faults and interventions in random order on three nodes under load, several at once. After each round the cluster recovers; no
/// acknowledged write is lost, members are equal, and the status never says healthy for long while something is wrong. What a run finds is
/// told at its end: it goes on, on a new cluster where the old one does not recover. CPCTL_FAULT_ROUNDS says how many interventions (200),
/// CPCTL_FAULT_AT_ONCE how many a round may have (6), CPCTL_FAULT_SEED repeats a run's order, CPCTL_FAULT_ONLY takes those alone whose name
/// has the text.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class RandomInterventionsTests(SharedCluster cluster)
{
    /// <summary>The load is verified and begins anew after so many rounds: what is found then was done by one of these.</summary>
    private const int RoundsOfALoad = 3;

    /// <summary>What comes of an intervention is not to be seen at once: operators and agents have their turns.</summary>
    private static readonly TimeSpan Settles = TimeSpan.FromSeconds(20);

    private static readonly LoadOptions Load = new()
    {
        EtcdWritesPerSecond = 20,
        EtcdWriters = 2,
        ApiRequestsPerSecond = 1,
        RequestTimeout = TimeSpan.FromSeconds(20),
    };

    private readonly List<string> _findings = [];
    private int _done;

    [Fact]
    public async Task Interventions_InRandomOrder_CostNoDataAndTheStatusTellsTheTruth()
    {
        var seed = FaultSettings.Seed;
        var count = FaultSettings.Rounds;
        var only = Environment.GetEnvironmentVariable("CPCTL_FAULT_ONLY") ?? "";
        var catalogue = InterventionCatalogue.All.Where(one => one.Name.Contains(only, StringComparison.Ordinal)).ToArray();
        Log.Progress.Say($"{count} times one of {catalogue.Length} interventions, seed {seed}");
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var random = new Random(seed);
        var order = new InterventionOrder(catalogue, FaultSettings.AtOnce, random);
        foreach (var rounds in order.Rounds(count).Chunk(RoundsOfALoad))
        {
            try
            {
                await UnderLoadAsync(rounds, random);
            }
            catch (Exception finding) when (finding is not OperationCanceledException)
            {
                await NoteAsync(finding);
            }
        }

        await Eviction.EverythingIsRotatedAsync(cluster.Nodes[0]);
        Assert.True(_findings.Count == 0, string.Join(Environment.NewLine, _findings));
    }

    private async Task UnderLoadAsync(IReadOnlyList<Intervention>[] rounds, Random random)
    {
        await using var load = await ClusterLoad.StartAsync(cluster.Nodes, loadBalancer: null, Load, TestContext.Current.CancellationToken);
        foreach (var round in rounds)
            await RoundAsync(round, random.Next(cluster.Nodes.Count));
        var report = await load.StopAsync(TimeSpan.Zero, TestContext.Current.CancellationToken);
        NothingIsLost.In(report);
        Log.Progress.Say($"{_done} interventions; {report.Acknowledged} acknowledged writes since the last look, none lost");
    }

    private async Task NoteAsync(Exception finding)
    {
        _findings.Add($"up to intervention {_done}: {finding.Message}");
        Log.Progress.Say("FINDING " + _findings[^1]);
        var evidence = $"interventions-{_done}";
        foreach (var node in cluster.Nodes)
            await Evidence.KeepAsync(node, evidence);
        try
        {
            await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        }
        catch (Exception stillIll) when (stillIll is not OperationCanceledException)
        {
            Log.Progress.Say($"a new cluster, for this one does not recover: {stillIll.Message}");
            await cluster.InstallAsync(olderRelease: false, evidence);
        }
    }

    private async Task RoundAsync(IReadOnlyList<Intervention> round, int node)
    {
        var started = TimeProvider.System.GetTimestamp();
        var standing = new Stack<(Intervention Intervention, InterventionTarget Target)>();
        try
        {
            foreach (var intervention in round)
            {
                var target = new InterventionTarget(cluster.Nodes, cluster.Nodes[node], ++_done, cluster.Installer);
                standing.Push((intervention, target));
                Log.Progress.Say($"{target.Round}: {intervention} ({await intervention.DoAsync(target)})");
            }

            var lasts = round.Max(one => one.Lasts);
            await new StatusWatch(cluster.Nodes).ForAsync(lasts > Settles ? lasts : Settles);
        }
        finally
        {
            while (standing.TryPop(out var last))
            {
                if (last.Intervention.UndoAsync is { } undo)
                    await undo(last.Target);
            }
        }

        await new StatusWatch(cluster.Nodes).UntilWellAsync();
        Log.Progress.Say(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{_done}: well after {TimeProvider.System.GetElapsedTime(started).TotalSeconds:0} s"
            )
        );
    }
}
