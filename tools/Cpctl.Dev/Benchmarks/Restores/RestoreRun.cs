using Cpctl.Dev.Benchmarks.Measuring;

namespace Cpctl.Dev.Benchmarks.Restores;

/// <summary>One restore on a fresh node, and the run of etcdutl on the same node before it.</summary>
/// <param name="Theirs">`etcdutl snapshot restore` of the plain snapshot.</param>
/// <param name="Ours">`cpctl restore` of the bundle.</param>
/// <param name="ServingSeconds">The time from the command's start until the API answered a client of the old cluster.</param>
/// <param name="Phases">The phases from the restore's journal.</param>
internal sealed record RestoreRun(
    MeasuredCommand Theirs,
    MeasuredCommand Ours,
    double ServingSeconds,
    IReadOnlyList<(string Phase, TimeSpan At, TimeSpan Took)> Phases
)
{
    private const string DataPhase = "data";

    /// <summary>How long a plain copy of the snapshot takes to reach the disk.</summary>
    public double CopySeconds { get; init; }

    /// <summary>The floor of the data directory: how long age takes to decrypt the bundle to the disk.</summary>
    public double DecryptionSeconds { get; init; }

    /// <summary>The duration of the phase that creates etcd's data directory, which is comparable to etcdutl.</summary>
    /// <exception cref="InvalidOperationException">The journal has no such phase. Reporting zero would falsely meet every goal.</exception>
    public double DataSeconds =>
        Phases.Any(one => one.Phase == DataPhase)
            ? Phases.Where(one => one.Phase == DataPhase).Sum(one => one.Took.TotalSeconds)
            : throw new InvalidOperationException($"The journal of the restore has no phase \"{DataPhase}\".");
}
