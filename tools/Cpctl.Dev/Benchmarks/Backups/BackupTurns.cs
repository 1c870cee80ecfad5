using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>
/// The results of backup commands that ran in alternation on a large etcd, and the writes of a client that ran throughout.
/// </summary>
/// <param name="AtRest">The client's write latency before the first command.</param>
internal sealed record BackupTurns(long SnapshotBytes, IReadOnlyList<BackupTurn> Turns, IReadOnlyList<Attempt> Writes, WriteLatency? AtRest)
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    /// <param name="contenders">The commands to measure, which must include <see cref="FilledCluster.Save"/>.</param>
    public static async Task<BackupTurns> TakeAsync(
        FilledCluster filled,
        IReadOnlyList<Contender> contenders,
        int rounds,
        int writesPerSecond,
        Progress progress,
        CancellationToken cancellationToken
    )
    {
        var turns = new List<BackupTurn>();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var clock = new LoadClock(TimeProvider.System);
        var writer = filled.Writer(clock);
        var writing = Task.Run(() => writer.RunAsync(writesPerSecond, stop.Token), cancellationToken);
        try
        {
            await Task.Delay(Rest, TimeProvider.System, cancellationToken);
            var atRest = WriteLatency.Of(writer.Log.Attempts(), [(TimeSpan.FromSeconds(1), clock.Now)]);
            for (var round = 1; round <= rounds; round++)
            {
                await progress.StepAsync($"backups, round {round} of {rounds}", async () =>
                {
                    foreach (var contender in contenders)
                    {
                        await filled.Node.ShellAsync(contender.Before, cancellationToken);
                        var from = clock.Now;
                        var cost = await MeasuredCommand.RunAsync(filled.Node, contender.Command, cancellationToken);
                        turns.Add(new BackupTurn(contender, cost, from, clock.Now));
                    }
                });
            }
            var bytes = long.Parse((await filled.Node.ShellAsync($"stat -c %s {FilledCluster.Snapshot}", cancellationToken)).Trim());
            await filled.Node.ShellAsync($"rm -f {FilledCluster.Snapshot} {FilledCluster.Bundle}", cancellationToken);
            return new BackupTurns(bytes, turns, writer.Log.Attempts(), atRest);
        }
        finally
        {
            await stop.CancelAsync();
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public IEnumerable<BackupTurn> Of(Contender contender) => Turns.Where(turn => turn.Contender == contender);

    public WriteLatency? During(params IEnumerable<BackupTurn> turns) =>
        WriteLatency.Of(Writes, [.. turns.Select(turn => (turn.From, turn.To))]);
}

/// <param name="From">When the command started, on the writing client's clock.</param>
internal sealed record BackupTurn(Contender Contender, MeasuredCommand Cost, TimeSpan From, TimeSpan To);
