using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.Dev.Benchmarks.Timelines;

namespace Cpctl.Dev.Benchmarks.Installs;

/// <summary>
/// Installs with kubeadm and cpctl in alternation on fresh nodes. Both are recorded in the same way, so both bear its overhead.
/// </summary>
internal sealed class InstallGroup(SuiteOptions options, int size, Row row) : IBenchmarkGroup
{
    public string Name => row.Id;

    public IReadOnlyList<Row> Rows => [row];

    public static InstallGroup OneNode(SuiteOptions options) =>
        new(options, 1, new Row("install-one", "one node, handed over", Unit.Seconds, Goal.TimesRival(1), "kubeadm init"));

    public static InstallGroup ThreeNodes(SuiteOptions options) =>
        new(options, 3, new Row("install-three", "three nodes", Unit.Seconds, Goal.TimesRival(0.7), "kubeadm init and two joins"));

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var kubeadm = new KubeadmBaseline(shared.Cluster, shared.Toolchain, shared.Progress);
        for (var round = 0; round < options.Rounds; round++)
        {
            var nodes = await shared.BareAsync(size, cancellationToken);
            var theirs = await TimelineRecording.OfAsync(nodes, () => kubeadm.InstallAsync(nodes, cancellationToken), cancellationToken);
            nodes = await shared.BareAsync(size, cancellationToken);
            var ours = await TimelineRecording.OfAsync(nodes, () => shared.InstallAsync(nodes, cancellationToken), cancellationToken);
            measured.Add(row, ours.Result.TotalSeconds, theirs.Result.TotalSeconds);
            measured.Add(row, ours.Timeline, theirs.Timeline);
        }
    }
}
