namespace Cpctl.Dev.Benchmarks.Timelines;

/// <summary>What happened on the nodes during one install, join or restore.</summary>
/// <param name="Seconds">How long it took.</param>
/// <param name="CpuSeconds">The CPU time of all nodes together, keyed by the names in <see cref="Programs"/>.</param>
internal sealed record Timeline(double Seconds, IReadOnlyList<Bar> Bars, IReadOnlyDictionary<string, double> CpuSeconds);

/// <summary>A phase of cpctl or the life of a process, in seconds since the timeline began.</summary>
/// <param name="CpuSeconds">Null for a phase.</param>
internal sealed record Bar(string Node, string Name, double From, double To, double? CpuSeconds = null);
