using System.Diagnostics;
using System.Globalization;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Releases;

namespace Cpctl.Dev.Testing;

/// <summary>
/// Runs the end-to-end tests that depend on the release (trait Matrix) with each pair of Kubernetes and etcd below a folder, one after the
/// other, and prints a table.
/// </summary>
internal sealed class ReleaseMatrix(string folder, Progress progress)
{
    private static readonly string[] Filter = ["--filter-trait", "Matrix=Representative", "--filter-not-trait", "Category=Soak"];

    /// <returns>0 when nothing failed.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var pairs = ReleasePair.Find(Path.GetFullPath(folder));
        await TestProgram.BuildAllAsync(progress, cancellationToken);
        await TestTools.PrepareAsync(progress, cancellationToken);
        var cpctl = await CpctlBinary.FindAsync(progress, cancellationToken);

        var (ended, rows) = (new List<EndedProgram>(), new List<string>());
        foreach (var pair in pairs)
        {
            var environment = new Dictionary<string, string>
            {
                [CpctlBinary.Variable] = cpctl.Path,
                [KubernetesRelease.Variable] = pair.Kubernetes,
                [EtcdRelease.Variable] = pair.Etcd,
            };
            if (pair.OlderEtcd is not null)
                environment[EtcdRelease.OlderVariable] = pair.OlderEtcd;
            if (pair.OlderKubernetes is not null)
                environment[KubernetesRelease.OlderVariable] = pair.OlderKubernetes;
            var evidence = Path.Combine(DevPaths.Artifacts, "matrix", pair.Name);
            EvidenceFolder.Renew(evidence);
            var program = new TestProgram(TestRun.EndToEnd, Filter, isLive: true, evidence, progress);
            var began = Stopwatch.GetTimestamp();
            var verdict = await program.RunAsync(environment, cancellationToken);
            ended.Add(new EndedProgram(program, verdict));
            rows.Add(await RowAsync(pair, verdict, Stopwatch.GetElapsedTime(began), cancellationToken));
        }
        Console.WriteLine("| Kubernetes | etcd | passed | flaky | failed | minutes |\n|---|---|---|---|---|---|");
        rows.ForEach(Console.WriteLine);
        return RunReport.Print(ended);
    }

    private static async Task<string> RowAsync(ReleasePair pair, ProgramVerdict verdict, TimeSpan took, CancellationToken cancellationToken)
    {
        var kubernetes = await KubernetesRelease.ReadAsync(pair.Kubernetes, cancellationToken);
        var etcd = await EtcdRelease.ReadAsync(pair.Etcd, cancellationToken);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"| {kubernetes.Version} | {etcd.Version} | {verdict.Passed} | {verdict.Flaky.Sum(one => one.Tests)} | {verdict.Failures.Count} | {took.TotalMinutes:0} |"
        );
    }
}
