namespace Cpctl.KubeClient;

/// <summary>A linked CancellationToken with a timeout. A linked CancellationTokenSource alone takes no TimeProvider.</summary>
public sealed class TimeoutToken : IDisposable
{
    private readonly CancellationTokenSource _timer;
    private readonly CancellationTokenSource _linked;

    /// <summary>Measures the timeout with Network.Current.Time, the clock that network connections use.</summary>
    public TimeoutToken(TimeSpan limit, CancellationToken cancellationToken)
        : this(limit, Network.Current.Time, cancellationToken) { }

    public TimeoutToken(TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        _timer = new CancellationTokenSource(limit, time);
        _linked = CancellationTokenSource.CreateLinkedTokenSource(_timer.Token, cancellationToken);
    }

    public CancellationToken Token => _linked.Token;

    public bool TimedOut => _timer.IsCancellationRequested;

    /// <summary>Replaces the limit by one that starts now.</summary>
    public void Restart(TimeSpan limit) => _timer.CancelAfter(limit);

    public void Dispose()
    {
        _linked.Dispose();
        _timer.Dispose();
    }
}
