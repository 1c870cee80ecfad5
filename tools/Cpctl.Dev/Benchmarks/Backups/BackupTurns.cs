using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>
/// The results of backup commands that ran in alternation on a large etcd, and the writes of a client that ran throughout.
/// </summary>
internal sealed record BackupTurns(IReadOnlyList<BackupTurn> Turns, IReadOnlyList<Attempt> Writes)
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    public static async Task<BackupTurns> TakeAsync(
        FilledCluster filled,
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
            for (var round = 1; round <= rounds; round++)
            {
                await progress.StepAsync($"backups, round {round} of {rounds}", async () =>
                {
                    foreach (var contender in new[] { filled.Save, filled.Create })
                    {
                        await filled.Node.ShellAsync(contender.Before, cancellationToken);
                        var from = clock.Now;
                        var cost = await MeasuredCommand.RunAsync(filled.Node, contender.Command, cancellationToken);
                        turns.Add(new BackupTurn(contender, cost, from, clock.Now));
                    }
                });
            }
            await filled.Node.ShellAsync($"rm -f {FilledCluster.Snapshot} {FilledCluster.Bundle}", cancellationToken);
            return new BackupTurns(turns, writer.Log.Attempts());
        }
        finally
        {
            await stop.CancelAsync();
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public IEnumerable<BackupTurn> Of(Contender contender) => Turns.Where(turn => turn.Contender == contender);

    public WriteLatency? During(BackupTurn turn) => WriteLatency.Of(Writes, [(turn.From, turn.To)]);
}

/// <param name="From">When the command started, on the writing client's clock.</param>
internal sealed record BackupTurn(Contender Contender, MeasuredCommand Cost, TimeSpan From, TimeSpan To);
