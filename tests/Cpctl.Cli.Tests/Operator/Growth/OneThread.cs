using System.Collections.Concurrent;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>
/// Runs asynchronous code on the thread that made it. When nothing is left to run, all of it waits for the clock or the API: the clock can
/// move on without making anybody late, and counts are the same on every machine.
/// </summary>
internal sealed class OneThread : SynchronizationContext, IDisposable
{
    private readonly BlockingCollection<(SendOrPostCallback Work, object? State)> _ready = [];
    private readonly SynchronizationContext? _before = Current;

    public OneThread() => SetSynchronizationContext(this);

    public bool IsIdle => _ready.Count == 0;

    /// <summary>
    /// Completes an operation without a synchronization context, so that continuations run inline instead of on the thread pool.
    /// </summary>
    public static void Inline(Action complete)
    {
        var context = Current;
        SetSynchronizationContext(null);
        complete();
        SetSynchronizationContext(context);
    }

    public override void Post(SendOrPostCallback d, object? state) => _ready.Add((d, state));

    public void RunWhatIsReady()
    {
        while (_ready.TryTake(out var next))
            next.Work(next.State);
    }

    /// <summary>Runs queued work until all tasks have ended, successfully or not.</summary>
    public void Finish(IEnumerable<Task> tasks)
    {
        var ended = EndedAsync();
        while (!ended.IsCompleted)
        {
            var (work, state) = _ready.Take(TestContext.Current.CancellationToken);
            work(state);
        }

        async Task EndedAsync() =>
            await Task.WhenAll(tasks)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    public void Dispose()
    {
        SetSynchronizationContext(_before);
        _ready.Dispose();
    }
}
