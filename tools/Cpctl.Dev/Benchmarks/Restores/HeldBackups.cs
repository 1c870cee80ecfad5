using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Timelines;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Restores;

/// <summary>Keeps backups after their cluster is removed, and restores them on a bare node with another name and address.</summary>
/// <param name="lost">The cluster to back up. The first restore removes its node.</param>
internal sealed class HeldBackups(FilledCluster lost, Cluster cluster, Toolchain toolchain, Progress progress) : IDisposable
{
    private const string Bundle = FilledCluster.Bundle;
    private const string Snapshot = FilledCluster.Snapshot;
    private const string Theirs = $"{FilledCluster.Folder}/theirs";
    private const string Key = "recovery.key";

    private readonly HeldFiles _files = new();
    private readonly Dictionary<int, MeasuredCommand> _created = [];

    /// <summary>Fills the cluster up to each size in MB, and keeps a plain snapshot and a bundle of it.</summary>
    public async Task MakeAsync(IEnumerable<int> sizes, CancellationToken cancellationToken)
    {
        foreach (var size in sizes.Order())
        {
            await lost.GrowToAsync(size, cancellationToken);
            await progress.StepAsync($"backing up {size} MB", async () =>
            {
                await MeasuredCommand.RunAsync(lost.Node, lost.Save.Command, cancellationToken);
                await lost.Node.ShellAsync("sync", cancellationToken);
                _created[size] = await MeasuredCommand.RunAsync(lost.Node, lost.Create.Command, cancellationToken);
                await _files.KeepAsync(lost.Node, Snapshot, PlainName(size), cancellationToken);
                await _files.KeepAsync(lost.Node, Bundle, BundleName(size), cancellationToken);
                await lost.Node.ShellAsync($"rm -f {Snapshot} {Bundle}", cancellationToken);
            });
        }
        await _files.KeepAsync(lost.Node, FilledCluster.Key, Key, cancellationToken);
    }

    public MeasuredCommand CreationOf(int size) => _created[size];

    public long SnapshotBytes(int size) => _files.SizeOf(PlainName(size));

    public async Task<(RestoreRun Run, Timeline Timeline)> RestoreAsync(int size, CancellationToken cancellationToken)
    {
        await cluster.RemoveAsync(cancellationToken);
        var fresh = await cluster.AddNodeAsync("cp2", toolchain, cancellationToken: cancellationToken);
        await _files.GiveAsync(PlainName(size), fresh, Snapshot, cancellationToken);
        await _files.GiveAsync(BundleName(size), fresh, Bundle, cancellationToken);
        await _files.GiveAsync(Key, fresh, FilledCluster.Key, cancellationToken);
        var theirs = await MeasuredCommand.RunAsync(
            fresh,
            ["etcdutl", "snapshot", "restore", Snapshot, $"--data-dir={Theirs}"],
            cancellationToken
        );
        await fresh.ShellAsync($"rm -rf {Theirs}; sync", cancellationToken);
        await TestTools.PrepareAsync(progress, cancellationToken);
        await fresh.CopyInAsync("/usr/bin/age", "/usr/local/bin/age", cancellationToken);
        var copy = await ToDiskAsync(fresh, $"cat {Snapshot}", cancellationToken);
        var decryption = await ToDiskAsync(fresh, $"age --decrypt --identity {FilledCluster.Key} {Bundle}", cancellationToken);
        var ((ours, serving), timeline) = await progress.StepAsync($"restoring {size} MB", () =>
            TimelineRecording.OfAsync([fresh], () => MeasureAsync(fresh, cancellationToken), cancellationToken)
        );
        var phases = await PhaseTimeline.ReadAsync(fresh, cancellationToken);
        return (
            new RestoreRun(theirs, ours, serving.TotalSeconds, phases) { CopySeconds = copy, DecryptionSeconds = decryption },
            timeline
        );
    }

    public void Dispose() => _files.Dispose();

    private async Task<(MeasuredCommand Cost, TimeSpan Serving)> MeasureAsync(Node fresh, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var serving = Task.Run(() => FirstAnswer.WaitAsync(lost.Access.User, fresh.Address, stop.Token), cancellationToken);
        try
        {
            var cost = await MeasuredCommand.RunAsync(
                fresh,
                ["cpctl", "restore", Bundle, "--identity", FilledCluster.Key, "--yes"],
                cancellationToken
            );
            return (cost, await serving.WaitAsync(TimeSpan.FromSeconds(30), TimeProvider.System, cancellationToken));
        }
        finally
        {
            await stop.CancelAsync();
            await ((Task)serving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Times a command whose output goes into a file, which a second process writes to the disk meanwhile.</summary>
    private static async Task<double> ToDiskAsync(Node node, string command, CancellationToken cancellationToken)
    {
        var script =
            $"touch {Theirs}; {command} > {Theirs} & while kill -0 $! 2>/dev/null; do sync {Theirs}; done; wait $! && sync {Theirs}";
        var cost = await MeasuredCommand.RunAsync(node, ["bash", "-c", script], cancellationToken);
        await node.ShellAsync($"rm {Theirs}; sync", cancellationToken);
        return cost.Seconds;
    }

    private static string PlainName(int size) => $"{size}.db";

    private static string BundleName(int size) => $"{size}.tar.age";
}
