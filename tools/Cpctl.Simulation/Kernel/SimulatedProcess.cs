using System.Diagnostics.CodeAnalysis;
using Cpctl.NodeLocal;

namespace Cpctl.Simulation.Kernel;

/// <summary>
/// A program on a machine. Managed code can't be stopped in the middle, so a killed process is cut off instead: its link to the disk is
/// removed, and every seam ignores it. It is then cancelled, only so that it releases its locks and memory.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The token sources have no timers, and are used after the process has ended.")]
internal sealed class SimulatedProcess(Machine machine, string name, string link)
{
    public const int KilledExitCode = 137;
    private const int KeptLines = 20;
    private static readonly AsyncLocal<SimulatedProcess?> Running = new();

    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _gone = new();
    private readonly TaskCompletionSource<int> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Raised at the very moment of the end, before any more code of the process runs.</summary>
    public Action? Ending { get; set; }

    /// <summary>The process whose code is running; null in the scenario and its checks.</summary>
    public static SimulatedProcess? Current => Running.Value;

    public Machine Machine => machine;

    public World World => Machine.World;

    public string Name => name;

    public NodePaths Paths { get; } = new(link);

    /// <summary>The machine's clock.</summary>
    public TimeProvider Time { get; } = new MachineClock(machine);

    public bool IsAlive => !_ended.Task.IsCompleted;

    /// <summary>Cancelled by SIGTERM, and after a kill.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Cancelled when the process has ended, for whatever reason.</summary>
    public CancellationToken Gone => _gone.Token;

    public Task<int> Ended => _ended.Task;

    /// <summary>The seams with which the process's servers answer; null for a model, which needs none.</summary>
    public ExecutionContext? Seams { get; set; }

    public Queue<string> LastLines { get; } = new();

    /// <summary>The process is killed before its n-th write from now, to disk or network. Zero is never.</summary>
    public int WritesUntilCrash { get; set; }

    /// <summary>Seams call this before each write to the disk or the network.</summary>
    /// <returns>Whether the write may take effect.</returns>
    public bool MayWrite()
    {
        if (WritesUntilCrash > 0 && --WritesUntilCrash == 0)
            Kill();
        return IsAlive;
    }

    public void Log(string line)
    {
        if (!IsAlive)
            return;

        World.Say(ToString(), line);
        LastLines.Enqueue(line);
        if (LastLines.Count > KeptLines)
            LastLines.Dequeue();
    }

    /// <summary>Opens a port until the process ends or calls <see cref="Close"/>.</summary>
    /// <returns>False if the port is in use.</returns>
    public bool TryListen(int port, Server server)
    {
        var isOpen = IsAlive && Machine.Ports.TryAdd(port, new Listener(this, server));
        Machine.PortOpened?.Invoke();
        return isOpen;
    }

    public void Close(int port)
    {
        if (Machine.Ports.GetValueOrDefault(port)?.Process == this)
            Machine.Ports.Remove(port);
    }

    /// <summary>Sends SIGTERM.</summary>
    public void Terminate() => _ = _stopping.CancelAsync();

    public void Kill() => End(KilledExitCode);

    public override string ToString() => $"{Machine.Name}/{Name}";

    /// <summary>Starts the program without the caller's ambient state, as a new process has none.</summary>
    internal void Begin(Func<SimulatedProcess, Task<int>> run) =>
        ThreadPool.UnsafeQueueUserWorkItem(process => _ = process.RunAsync(run), this, preferLocal: false);

    private async Task RunAsync(Func<SimulatedProcess, Task<int>> run)
    {
        Running.Value = this;
        try
        {
            End(IsAlive ? await run(this) : KilledExitCode);
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            End(0);
        }
        catch (Exception e)
        {
            Log(e.ToString());
            End(1);
        }
    }

    private void End(int exitCode)
    {
        if (!_ended.TrySetResult(exitCode))
            return;

        World.Say(ToString(), $"ends with {exitCode}");
        File.Delete(link);
        Machine.Processes.Remove(this);
        foreach (var port in Machine.Ports.Keys.ToList())
            Close(port);
        Ending?.Invoke();
        _ = _gone.CancelAsync();
        Terminate();
    }

    private sealed class MachineClock(Machine machine) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

        public override DateTimeOffset GetUtcNow() => machine.Now;

        public override long GetTimestamp() => machine.World.Clock.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            machine.World.Clock.CreateTimer(callback, state, dueTime, period);
    }
}
