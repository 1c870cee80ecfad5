using Cpctl.DevCluster.Load;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Collects the faults, findings and counts of a soak run, and formats its final report.</summary>
internal sealed class SoakSummary(int seed)
{
    public LoadClock Clock { get; } = new(TimeProvider.System);

    public List<Intervention> Done { get; } = [];

    /// <summary>Lasting faults that the status did not name. They may have had no effect, or the cluster may have repaired them.</summary>
    public List<Intervention> Unnamed { get; } = [];

    public List<LoadReport> Loads { get; } = [];

    public List<string> Findings { get; } = [];

    /// <summary>Tracks how long `cpctl status` said healthy while the independent probes of the cluster failed.</summary>
    public StatusVerdict ByOracle { get; set; } = new(TimeSpan.FromSeconds(60));

    /// <summary>
    /// Tracks how long `cpctl status` said healthy while a mirror pod, process or etcd member was missing. Mirror pods lag, so the limit is
    /// longer.
    /// </summary>
    public StatusVerdict ByComponents { get; set; } = new(TimeSpan.FromSeconds(90));

    public int Rounds { get; set; }

    public int Pods { get; set; }

    public int Reinstallations { get; set; }

    public void Find(string finding)
    {
        Findings.Add($"round {Rounds}: {finding}");
        Log.Progress.Say($"FINDING {Findings[^1]}");
    }

    public IEnumerable<string> Lines() =>
        [
            $"seed {seed}: {Done.Count} faults in {Rounds} rounds and {Clock.Now.TotalMinutes:0.0} minutes, {Reinstallations} reinstallations",
            .. Done.GroupBy(fault => fault.Kind).OrderBy(kind => kind.Key).Select(kind => $"  {kind.Key}, {kind.Count()}: {Counted(kind)}"),
            $"longest time that status said healthy while the oracle failed: {Longest(ByOracle)}",
            $"longest time that status said healthy while a component was down: {Longest(ByComponents)}",
            $"lasting faults that status did not name: {(Unnamed.Count == 0 ? "none" : Counted(Unnamed))}",
            $"pods that the oracle ran and reached: {Pods}",
            $"writes acknowledged: {Loads.Sum(load => load.Acknowledged)}, lost: {Loads.Sum(load => load.Lost)}",
            $"operations checked for linearizability: {Loads.Sum(load => load.OperationsChecked)}",
            $"findings: {Findings.Count}",
        ];

    private static string Longest(StatusVerdict verdict) =>
        $"{verdict.Longest.TotalSeconds:0} s{(verdict.LongestProblem is { } problem ? $" ({problem})" : "")}";

    private static string Counted(IEnumerable<Intervention> faults) =>
        string.Join("; ", faults.CountBy(fault => fault.Name).OrderBy(name => name.Key).Select(name => $"{name.Key} ({name.Value})"));
}
