using System.Globalization;
using System.Security.Cryptography;
using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Restores;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Continuous;

/// <summary>Measures the restore of a moment a million changes after a large bundle. The cluster's own writer stores the changes.</summary>
internal sealed class FoldGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const int Changes = 1_000_000;
    private const int Fewer = Changes / 4;
    private const int Keys = 50_000;

    private static readonly string Same = RandomNumberGenerator.GetHexString(384);

    private readonly Row _time = new(
        $"fold-{options.Large}",
        $"restore of {options.Large} MB and 1,000,000 changes",
        Unit.Seconds,
        Goal.TimesRival(2),
        "the bundle alone"
    );
    private readonly Row _linear = new(
        $"fold-{options.Large}-linear",
        "reading 1,000,000 changes (`--dry-run` beyond that of the bundle)",
        Unit.Seconds,
        Goal.TimesRival(1.2),
        "four times 250,000"
    );
    private readonly Row _memory = new(
        $"fold-{options.Large}-memory",
        "peak memory meanwhile, with the same 50,000 keys",
        Unit.Mebibytes,
        Goal.TimesRival(1.2),
        "250,000 changes"
    );

    public string Name => "fold";

    public IReadOnlyList<Row> Rows => [_time, _linear, _memory];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var lost = await shared.FilledAsync(options.Large, cancellationToken);
        var store = new ContinuousStore(lost);
        var bundle = await store.ScheduleAsync(cancellationToken);
        await store.StartAsync(cancellationToken);
        var (fewer, all) = (await ChangeAsync(0, Fewer), await ChangeAsync(Fewer, Changes));
        using var files = new HeldFiles();
        await lost.Node.KillAsync(cancellationToken);
        await files.KeepAsync(lost.Node, FilledCluster.Folder, Name, cancellationToken);
        shared.Forget();

        for (var round = 0; round < options.Rounds; round++)
        {
            var node = await FreshAsync();
            var none = await RestoreAsync(node, "--dry-run");
            var (quarter, whole) = (
                await RestoreAsync(node, "--dry-run", "--at", fewer),
                await RestoreAsync(node, "--dry-run", "--at", all)
            );
            measured.Add(_linear, whole.Seconds - none.Seconds, (quarter.Seconds - none.Seconds) * Changes / Fewer);
            measured.Add(_memory, whole.PeakMebibytes, quarter.PeakMebibytes);
            var alone = await RestoreAsync(node, "--yes");
            measured.Add(_time, (await RestoreAsync(await FreshAsync(), "--yes", "--at", all)).Seconds, alone.Seconds);
        }

        Task<string> ChangeAsync(int from, int to) => shared.Progress.StepAsync($"writing up to {to} changes", async () =>
            {
                await lost.Fill.PutAsync(Enumerable.Range(from, to - from).Select(Change), cancellationToken);
                return (await store.CatchUpAsync(cancellationToken)).ToString(CultureInfo.InvariantCulture);
            });

        async Task<Node> FreshAsync()
        {
            await shared.Cluster.RemoveAsync(cancellationToken);
            var node = await shared.Cluster.AddNodeAsync("cp2", shared.Toolchain, cancellationToken: cancellationToken);
            await files.GiveAsync(Name, node, FilledCluster.Folder, cancellationToken);
            return node;
        }

        Task<MeasuredCommand> RestoreAsync(Node node, params string[] more) =>
            shared.Progress.StepAsync($"restore {string.Join(' ', more)}", () =>
                MeasuredCommand.RunAsync(node, ["cpctl", "restore", bundle, "--identity", FilledCluster.Key, .. more], cancellationToken)
            );
    }

    /// <summary>A value of 512 bytes, of which a quarter is new.</summary>
    private static (string Key, string Value) Change(int number) =>
        ($"/{EtcdFill.Namespace}/changed/{number % Keys}", Same + Convert.ToHexString(RandomNumberGenerator.GetBytes(64)));
}
