namespace Cpctl.Agent.ClusterApi;

/// <summary>
/// A signal that wakes a sleeping loop early. A signal that is set while the loop is not sleeping makes its next pause return at once.
/// </summary>
internal sealed class WakeupSignal(TimeProvider time)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource _set = New();

    public void Set()
    {
        lock (_gate)
            _set.TrySetResult();
    }

    /// <summary>Returns after <paramref name="pause"/>, or earlier when the wake-up signal is set.</summary>
    public async Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        // Wait without throwing on timeout: most pauses time out, and an exception would cost more than the loop's next iteration.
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
