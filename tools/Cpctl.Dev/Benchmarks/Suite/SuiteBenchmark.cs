using System.Globalization;
using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.DevCluster;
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
    /// <returns>1 when a group failed. A missed goal is a figure, not a failure.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        // Validate all input before the first node starts.
        var earlier = earlierFile is null
            ? null
            : SuiteResults.Parse(await File.ReadAllTextAsync(earlierFile, cancellationToken), earlierFile);
        await KubernetesRelease.FindAsync(version, progress, cancellationToken);
        var groups = BenchmarkGroups.All(options);
        var chosen = BenchmarkGroups.Chosen(groups, only);
        if (chosen.Any(group => group is InstallGroup))
            await KubeadmBaseline.CheckAsync(version, progress, cancellationToken);

        var toolchain = await Toolchain.PrepareAsync(version, progress, cancellationToken);
        var conditions = await ConditionsAsync(toolchain, cancellationToken);
        var folder = Path.Combine(DevPaths.Artifacts, "bench", $"{conditions.Began:yyyyMMdd-HHmmss}-{conditions.Kubernetes}");
        var run = new SuiteRun(conditions, groups, chosen, progress);
        await using (var shared = new SharedCluster(toolchain, progress))
            await run.RunAsync(shared, results => WriteAsync(folder, results, earlier, cancellationToken), cancellationToken);
        var asked = run.Results.Figures.Where(figure => chosen.Any(group => group.Name == figure.Group));
        Console.WriteLine($"\n{string.Join('\n', ResultsPage.Summary(run.Results with { Figures = [.. asked] }, earlier))}\n\n{folder}");
        return run.HasFailed ? 1 : 0;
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
            ("results.md", ResultsPage.Text(results, earlier)),
            .. results.Timelines.SelectMany(work => work.Pictures()),
        ];
        foreach (var (file, text) in files)
            await File.WriteAllTextAsync(Path.Combine(folder, file), text, cancellationToken);
        progress.Say($"wrote {Path.Combine(folder, "results.md")}");
    }
}
