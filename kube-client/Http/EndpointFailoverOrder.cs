namespace Cpctl.KubeClient.Http;

/// <summary>
/// Chooses which API server address to try first: the one that worked last, but periodically the first of the list again.
/// </summary>
internal sealed class EndpointFailoverOrder(TimeSpan returnAfter, TimeProvider time)
{
    private readonly Lock _gate = new();
    private int _preferred;
    private long _movedAt;

    public IReadOnlyList<int> Order(int count)
    {
        lock (_gate)
        {
            if (_preferred != 0 && time.GetElapsedTime(_movedAt) >= returnAfter)
                _preferred = 0;

            return [.. Enumerable.Range(0, count).Select(i => (_preferred + i) % count)];
        }
    }

    public void Worked(int index) => MoveTo(index);

    /// <summary>
    /// Makes the client try the next API server address first, because the given one accepts connections but does not respond.
    /// </summary>
    public void Avoid(int index) => MoveTo(index + 1);

    private void MoveTo(int index)
    {
        lock (_gate)
        {
            if (_preferred != index)
            {
                _preferred = index;
                _movedAt = time.GetTimestamp();
            }
        }
    }
}
