using System.Threading.Channels;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Keys waiting to be processed. A key is in the queue once however often it is added, is never handed out twice at the same
/// time, and is handed out again after <see cref="Done"/> when it was added while being processed. Thread-safe.
/// </summary>
public sealed class WorkQueue<TKey>(TimeProvider time, WorkQueueOptions? options = null) : IDisposable
    where TKey : notnull
{
    private readonly Lock _gate = new();
    private readonly Channel<TKey> _ready = Channel.CreateUnbounded<TKey>();
    private readonly HashSet<TKey> _dirty = [];
    private readonly HashSet<TKey> _processing = [];
    private readonly Dictionary<TKey, int> _failures = [];
    private readonly Dictionary<TKey, DelayedAdd> _delayed = [];
    private readonly WorkQueueOptions _options = options ?? new WorkQueueOptions();
    private bool _disposed;

    internal TimeProvider Time => time;

    /// <summary>The number of keys that wait in the queue, without those being processed or delayed.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _dirty.Count - _dirty.Count(_processing.Contains);
        }
    }

    public void Add(TKey key)
    {
        lock (_gate)
        {
            if (_disposed || !_dirty.Add(key) || _processing.Contains(key))
                return;

            _ready.Writer.TryWrite(key);
        }
    }

    /// <summary>Adds a key after a delay. Of several delayed adds of one key only the earliest is kept.</summary>
    public void AddAfter(TKey key, TimeSpan delay)
    {
        if (delay <= TimeSpan.Zero)
        {
            Add(key);
            return;
        }

        lock (_gate)
        {
            var due = time.GetUtcNow() + delay;
            if (_disposed || (_delayed.TryGetValue(key, out var waiting) && waiting.Due <= due))
                return;

            waiting?.Timer.Dispose();
            var add = new DelayedAdd(due);
            _delayed[key] = add;
            add.Timer = time.CreateTimer(_ => OnDue(key, add), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

            // Start the timer only after it is stored in add.Timer: with a simulated clock it could fire before CreateTimer returns.
            add.Timer.Change(delay, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Adds a key after a wait that doubles with every call until <see cref="Forget"/>. Returns the wait.</summary>
    public TimeSpan AddRateLimited(TKey key)
    {
        TimeSpan delay;
        lock (_gate)
        {
            var failed = _failures.GetValueOrDefault(key);
            _failures[key] = failed + 1;
            delay = Backoff.Delay(failed, _options.MinBackoff, _options.MaxBackoff);
        }

        AddAfter(key, delay);
        return delay;
    }

    /// <summary>The next key; waits for one. Call <see cref="Done"/> when finished with it.</summary>
    public async ValueTask<TKey> TakeAsync(CancellationToken cancellationToken)
    {
        var key = await _ready.Reader.ReadAsync(cancellationToken);
        lock (_gate)
        {
            _dirty.Remove(key);
            _processing.Add(key);
        }

        return key;
    }

    public void Done(TKey key)
    {
        lock (_gate)
        {
            if (_processing.Remove(key) && _dirty.Contains(key))
                _ready.Writer.TryWrite(key);
        }
    }

    /// <summary>Resets a key's back-off after a success, so that its next failure starts with the shortest wait again.</summary>
    public void Forget(TKey key)
    {
        lock (_gate)
            _failures.Remove(key);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            foreach (var add in _delayed.Values)
                add.Timer.Dispose();

            _delayed.Clear();
            _ready.Writer.TryComplete();
        }
    }

    private void OnDue(TKey key, DelayedAdd add)
    {
        lock (_gate)
        {
            // Ignore a timer that fires although it was replaced by one with an earlier deadline.
            if (!_delayed.TryGetValue(key, out var current) || !ReferenceEquals(current, add))
                return;

            _delayed.Remove(key);
        }

        add.Timer.Dispose();
        Add(key);
    }

    private sealed class DelayedAdd(DateTimeOffset due)
    {
        public DateTimeOffset Due { get; } = due;

        public ITimer Timer { get; set; } = null!;
    }
}

/// <summary>The exponential back-off with which a work queue retries each failed key.</summary>
public sealed record WorkQueueOptions
{
    public TimeSpan MinBackoff { get; init; } = TimeSpan.FromMilliseconds(50);

    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(30);
}
