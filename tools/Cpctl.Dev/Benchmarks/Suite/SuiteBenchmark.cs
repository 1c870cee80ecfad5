using System.Globalization;
using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Packages;
using Cpctl.DevCluster.Releases;

namespace Cpctl.Dev.Benchmarks.Suite;

/// <summary>`tools/dev bench all`: measures every goal and its rival in the same run, and writes the results to a new folder.</summary>
/// <param name="earlierFile">The results.json to compare with; null for none.</param>
internal sealed class SuiteBenchmark(
    string? version,
    SuiteOptions options,
    IReadOnlyList<string> only,
    string? earlierFile,
    Progress progress
)
{
    /// <summary>A commit whose build is measured in turns with this one; null for none.</summary>
    public string? Against { get; init; }

    /// <returns>1 when a group failed. A missed goal is a figure, not a failure.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        // Validate all input before the first node starts.
        if (earlierFile is not null && Against is not null)
            throw new InvalidOperationException("--compare and --against both name what to compare with: give only one.");
        var commit = Against is null ? null : await SourceCommit.ReadAsync(DevPaths.Repository, Against, cancellationToken);
        var earlier = earlierFile is null
            ? null
            : SuiteResults.Parse(await File.ReadAllTextAsync(earlierFile, cancellationToken), earlierFile);
        await KubernetesRelease.FindAsync(version, progress, cancellationToken);
        var groups = BenchmarkGroups.All(commit is null ? options : options with { Rounds = 1 });
        var chosen = BenchmarkGroups.Chosen(groups, only);
        if (chosen.Any(group => group is InstallGroup))
            await KubeadmBaseline.CheckAsync(version, progress, cancellationToken);

        var toolchain = await Toolchain.PrepareAsync(version, progress, cancellationToken);
        var conditions = await ConditionsAsync(toolchain, cancellationToken);
        var folder = Path.Combine(DevPaths.Artifacts, "bench", $"{conditions.Began:yyyyMMdd-HHmmss}-{conditions.Kubernetes}");
        var run = new SuiteRun(conditions, groups, chosen, progress);
        SuiteRun? other = null;
        if (commit is null)
        {
            await using var shared = new SharedCluster(toolchain, progress);
            await run.RunAsync(shared, results => WriteAsync(folder, results, earlier, cancellationToken), cancellationToken);
        }
        else
        {
            var older = await toolchain.WithCommitAsync(commit.Id, progress, cancellationToken);
            other = new SuiteRun(conditions with { Cpctl = older.CpctlImage!.Name }, groups, chosen, progress);
            await run.RunInTurnsAsync(
                other,
                async (turn, group) =>
                {
                    await using var shared = new SharedCluster(turn == run ? toolchain : older, progress);
                    await turn.MeasureAsync(group, shared, cancellationToken);
                },
                async () =>
                {
                    await WriteAsync(Path.Combine(folder, "against"), other.Results, earlier: null, cancellationToken);
                    await WriteAsync(folder, run.Results, other.Results, cancellationToken);
                }
            );
        }

        var asked = run.Results.Figures.Where(figure => chosen.Any(group => group.Name == figure.Group));
        var summary = ResultsPage.Summary(run.Results with { Figures = [.. asked] }, other?.Results ?? earlier, other is not null);
        Console.WriteLine($"\n{string.Join('\n', summary)}\n\n{folder}");
        return run.HasFailed || other is { HasFailed: true } ? 1 : 0;
    }

    private async Task<RunConditions> ConditionsAsync(Toolchain toolchain, CancellationToken cancellationToken) =>
        new(
            TimeProvider.System.GetUtcNow(),
            toolchain.Kubernetes.Version,
            toolchain.Etcd.Version,
            toolchain.CpctlImage!.Name,
            Environment.ProcessorCount,
            double.Parse((await File.ReadAllTextAsync("/proc/loadavg", cancellationToken)).Split(' ')[0], CultureInfo.InvariantCulture),
            options.Rounds,
            options.Load.EtcdWritesPerSecond,
            options.Load.ApiRequestsPerSecond
        );

    private async Task WriteAsync(string folder, SuiteResults results, SuiteResults? earlier, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(folder);
        (string File, string Text)[] files =
        [
            ("results.json", results.ToJson()),
            ("results.md", ResultsPage.Text(results, earlier, Against is not null)),
            .. results.Timelines.SelectMany(work => work.Pictures()),
        ];
        foreach (var (file, text) in files)
            await File.WriteAllTextAsync(Path.Combine(folder, file), text, cancellationToken);
        progress.Say($"wrote {Path.Combine(folder, "results.md")}");
    }
}
