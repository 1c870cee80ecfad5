using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>Commands that ran in turns on a filled cluster, and what a client saw that wrote all the while.</summary>
/// <param name="AtRest">The client's writes before the first turn.</param>
internal sealed record BackupTurns(long SnapshotBytes, IReadOnlyList<BackupTurn> Turns, IReadOnlyList<Attempt> Writes, WriteLatency? AtRest)
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    /// <param name="contenders"><see cref="FilledCluster.Save"/> is one of them.</param>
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
        PutKey put = (key, value, cancellationToken) => filled.Member.PutAsync(key, value, cancellationToken);
        var writer = new EtcdWriter($"{EtcdFill.Namespace}-{Guid.NewGuid():N}", [put], 0, new WriteLedger(), clock);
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

/// <param name="From">On the clock of the client's writes.</param>
internal sealed record BackupTurn(Contender Contender, MeasuredCommand Cost, TimeSpan From, TimeSpan To);
