using System.Diagnostics;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.Dev.Benchmarks.Timelines;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Workstations;

namespace Cpctl.Dev.Benchmarks.Installs;

/// <summary>
/// Three control-plane hosts and two workers, which have their packages and images, by <c>cpctl apply</c> and by kubeadm. Only cpctl
/// installs a pod network and add-ons, and verifies the cluster.
/// </summary>
internal sealed class ApplyGroup(SuiteOptions options) : IBenchmarkGroup
{
    private static readonly string[] Names = ["cp1", "cp2", "cp3", "w1", "w2"];

    private static readonly Row First = new(
        "apply-five",
        "five machines by cpctl apply, with pod network and verification",
        Unit.Seconds,
        Goal.TimesRival(0.9),
        "kubeadm init and four joins"
    );

    private static readonly Row Second = new("apply-again", "a second cpctl apply", Unit.Seconds, Goal.AtMost(5));

    public string Name => "apply";

    public IReadOnlyList<Row> Rows => [First, Second];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        shared.Forget();
        for (var round = 0; round < options.Rounds; round++)
        {
            using var workstation = new SshWorkstation(shared.Cluster, shared.Toolchain, shared.Progress);
            await shared.Cluster.RemoveAsync(cancellationToken);
            await shared.Cluster.AddLoadBalancerAsync(shared.Toolchain, cancellationToken);
            var kubeadm = new KubeadmBaseline(shared.Cluster, shared.Toolchain, shared.Progress);
            var nodes = await AddAsync(workstation, cancellationToken);
            var theirs = await TimelineRecording.OfAsync(nodes, () => kubeadm.InstallAsync(nodes, cancellationToken), cancellationToken);

            await shared.Cluster.RemoveAsync(cancellationToken);
            nodes = await AddAsync(workstation, cancellationToken);
            await workstation.WriteAsync(nodes);
            var ours = await TimelineRecording.OfAsync(nodes, () => ApplyAsync(workstation, cancellationToken), cancellationToken);

            // cpctl apply skips the verification, and still succeeds, if no node has a network plugin.
            if (!ours.Result.Output.Contains("passed `cpctl verify`", StringComparison.Ordinal))
                throw new InvalidOperationException($"cpctl apply did not verify the cluster: {ours.Result.Output}");
            measured.Add(First, ours.Result.Seconds, theirs.Result.TotalSeconds);
            measured.Add(First, ours.Timeline, theirs.Timeline);
            measured.Add(Second, (await ApplyAsync(workstation, cancellationToken)).Seconds);
        }
    }

    private static async Task<List<Node>> AddAsync(SshWorkstation workstation, CancellationToken cancellationToken)
    {
        var nodes = new List<Node>();
        foreach (var name in Names)
            nodes.Add(await workstation.AddAsync(name, isBare: false, cancellationToken));
        return nodes;
    }

    private static async Task<(double Seconds, string Output)> ApplyAsync(SshWorkstation workstation, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        var result = (await workstation.RunAsync(["apply", "-f", workstation.FilePath], onLine: null, cancellationToken)).EnsureSuccess();
        return (watch.Elapsed.TotalSeconds, result.Output + result.Error);
    }
}
