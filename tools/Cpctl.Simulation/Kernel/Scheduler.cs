using System.Reflection;

namespace Cpctl.Simulation.Kernel;

/// <summary>
/// The true time of a simulation, and the order in which everything runs. The thread pool has one thread, so every continuation, also those
/// of Task.Run and of libraries, runs in a fixed order. Time moves to the next timer only when the pool has no other work.
/// </summary>
internal sealed class Scheduler : TimeProvider, IThreadPoolWorkItem
{
    public static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>More turns than this at one instant are a busy loop.</summary>
    private const int MostTurnsAtOnce = 1_000_000;

    private readonly PriorityQueue<SimulatedTimer, (TimeSpan Due, long Order)> _timers = new();
    private readonly TaskCompletionSource _ended = new();
    private Func<Task>? _begin;
    private Task? _main;
    private long _order;
    private int _turns;
    private int _timersKept;

    public TimeSpan Elapsed { get; private set; }

    /// <summary>A hash of when each timer was set and fired. Two runs with the same hash took the same course.</summary>
    public ulong Fingerprint { get; private set; }

    /// <summary>The ambient state of code that belongs to no process.</summary>
    public ExecutionContext EmptyContext { get; } = ExecutionContext.Capture()!;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override DateTimeOffset GetUtcNow() => Start + Elapsed;

    public override long GetTimestamp() => Elapsed.Ticks + 1;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new SimulatedTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Runs until <paramref name="main"/> ends, and abandons all timers then. Call it from outside the thread pool.</summary>
    public void Run(int seed, Func<Task> main)
    {
        _begin = () =>
        {
            SeedSharedRandom(seed);
            return main();
        };
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        _ended.Task.GetAwaiter().GetResult();
        _main!.GetAwaiter().GetResult();
    }

    void IThreadPoolWorkItem.Execute()
    {
        _main ??= _begin!();
        if (++_turns > MostTurnsAtOnce)
        {
            _ended.SetException(new InvalidOperationException($"something loops without waiting, at {Elapsed}"));
            return;
        }

        if (ThreadPool.PendingWorkItemCount == 0 && (_main.IsCompleted || !FireNext()))
        {
            _main = _main.IsCompleted ? _main : Task.FromException(new InvalidOperationException("everything waits, and no timer is set"));
            _ended.SetResult();
            return;
        }

        // Most timers queue no work, so the next one can fire without a turn through the pool.
        while (ThreadPool.PendingWorkItemCount == 0 && !_main.IsCompleted && _turns < MostTurnsAtOnce && FireNext())
            _turns++;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    /// <summary>Random.Shared has a generator for each thread. Seeding this thread's makes the product's jitter repeatable.</summary>
    private static void SeedSharedRandom(int seed)
    {
        const BindingFlags hidden = BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;
        _ = Random.Shared.Next();
        var generator = Random.Shared.GetType().GetField("t_random", hidden)!.GetValue(null)!;
        var values = new Random(seed);
        foreach (var field in generator.GetType().GetFields(hidden).Where(field => field.FieldType == typeof(ulong)))
            field.SetValue(generator, (ulong)values.NextInt64(1, long.MaxValue));
    }

    /// <summary>Nearly all timeouts are cancelled long before they are due, and would fill the queue.</summary>
    private void DropCancelled()
    {
        if (_timers.Count <= 4 * _timersKept)
            return;

        var valid = _timers.UnorderedItems.Where(entry => entry.Element.Order == entry.Priority.Order).ToList();
        _timers.Clear();
        _timers.EnqueueRange(valid);
        _timersKept = valid.Count;
    }

    private bool FireNext()
    {
        DropCancelled();
        while (_timers.TryDequeue(out var timer, out var at))
        {
            if (timer.Order != at.Order)
                continue;

            _turns = at.Due > Elapsed ? 0 : _turns;
            Elapsed = at.Due;
            Fingerprint = unchecked((Fingerprint ^ (ulong)at.Due.Ticks ^ ((ulong)at.Order << 40)) * 0x100000001B3);
            timer.Fire();
            return true;
        }

        return false;
    }

    private sealed class SimulatedTimer(Scheduler scheduler, TimerCallback callback, object? state) : ITimer
    {
        private readonly ExecutionContext _context = ExecutionContext.Capture() ?? scheduler.EmptyContext;
        private TimeSpan _period;
        private TimerCallback? _callback = callback;
        private object? _state = state;

        /// <summary>Identifies this timer's valid entry in the queue. The entries of earlier settings are skipped.</summary>
        public long Order { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            (Order, _period) = (++scheduler._order, period);
            if (_callback is not null && dueTime != Timeout.InfiniteTimeSpan)
                scheduler._timers.Enqueue(this, (scheduler.Elapsed + dueTime, Order));
            return _callback is not null;
        }

        public void Fire()
        {
            if (_period > TimeSpan.Zero)
                Change(_period, _period);
            ExecutionContext.Run(_context, _callback!.Invoke, _state);
        }

        public void Dispose() => (Order, _callback, _state) = (0, null, null);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
