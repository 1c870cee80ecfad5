namespace Cpctl.Agent.ClusterApi;

/// <summary>Ends a pause early. If it is set outside a pause, the next pause returns at once.</summary>
internal sealed class Wakeup(TimeProvider time)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource _set = New();

    public void Set()
    {
        lock (_gate)
            _set.TrySetResult();
    }

    /// <summary>Returns after <paramref name="pause"/>, or when set.</summary>
    public async Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        // Most pauses time out, and throwing an exception would cost more than the iteration that follows.
        var set = _set.Task;
        await set.WaitAsync(pause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (!set.IsCompleted)
            return;

        lock (_gate)
            _set = New();
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
