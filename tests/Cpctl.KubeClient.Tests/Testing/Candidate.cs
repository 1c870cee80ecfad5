using Cpctl.KubeClient.Runtime;

namespace Cpctl.KubeClient.Tests.Testing;

/// <summary>Runs an elector until it is disposed of.</summary>
internal sealed class Candidate : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private int _working;

    public Candidate(LeaderElector elector)
    {
        Elector = elector;
        _running = Task.Run(() => elector.RunAsync(WorkAsync, _stop.Token));
    }

    public LeaderElector Elector { get; }

    /// <summary>
    /// Whether the leader's work is running. It starts on a pool thread and may lag the fake clock, so timing assertions use
    /// <see cref="LeaderElector.IsLeader"/>.
    /// </summary>
    public bool Leads => Volatile.Read(ref _working) == 1;

    public int Terms { get; private set; }

    public Task LeadsAsync() => Eventually.TrueAsync(() => Leads, "leading");

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
        _stop.Dispose();
    }

    private async Task WorkAsync(CancellationToken cancellationToken)
    {
        Terms++;
        Volatile.Write(ref _working, 1);
        try
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        }
        finally
        {
            Volatile.Write(ref _working, 0);
        }
    }
}
