using System.Net;
using Cpctl.NodeLocal;

namespace Cpctl.Simulation.Kernel;

/// <summary>A machine: a real folder as its disk, processes, ports, and a clock that may be wrong.</summary>
internal sealed class Machine(World world, string name, IPAddress address)
{
    private readonly Dictionary<Type, object> _parts = [];
    private int _started;

    /// <summary>Raised when the machine has been switched on. Its handlers start what systemd would.</summary>
    public Action<Machine>? Booted { get; set; }

    public Action<SimulatedProcess>? Started { get; set; }

    public Action? PortOpened { get; set; }

    /// <summary>Runs systemctl with these arguments.</summary>
    public Func<IReadOnlyList<string>, (int ExitCode, string Output)> Systemctl { get; set; } = _ => (1, "systemd is not running");

    public World World => world;

    public string Name => name;

    public IPAddress Address => address;

    /// <summary>The disk, for models and checks. The product uses <see cref="SimulatedProcess.Paths"/>.</summary>
    public NodePaths Paths { get; } = new(Directory.CreateDirectory(Path.Combine(world.Root, name)).FullName);

    public bool IsOn { get; private set; }

    public TimeSpan BootedAt { get; private set; }

    public int Boots { get; private set; }

    public TimeSpan ClockOffset { get; set; }

    public DateTimeOffset Now => world.Clock.GetUtcNow() + ClockOffset;

    public bool IsDiskFull { get; set; }

    /// <summary>The components that can't start, and the folders (with a first slash) that take no writes, once for each fault.</summary>
    public List<string> Broken { get; } = [];

    /// <summary>The living processes, oldest first.</summary>
    public List<SimulatedProcess> Processes { get; } = [];

    public Dictionary<int, Listener> Ports { get; } = [];

    /// <summary>What nft does on a real machine: new connections to a port go to another port.</summary>
    public Dictionary<int, int> Redirects { get; } = [];

    /// <summary>Addresses besides <see cref="Address"/>, each with the true elapsed time at which the kernel removes it.</summary>
    public Dictionary<IPAddress, TimeSpan> LeasedAddresses { get; } = [];

    public bool Has(IPAddress wanted) =>
        IsOn && (wanted.Equals(address) || LeasedAddresses.GetValueOrDefault(wanted) > world.Clock.Elapsed);

    /// <summary>Returns the one instance of a model's state on this machine. It survives reboots.</summary>
    public T Part<T>()
        where T : class, new() => (T)(_parts.TryGetValue(typeof(T), out var part) ? part : _parts[typeof(T)] = new T());

    /// <param name="run">The program. It returns its exit code; an exception is logged, and gives 1.</param>
    public SimulatedProcess Start(string processName, Func<SimulatedProcess, Task<int>> run)
    {
        var link = Directory.CreateSymbolicLink(Path.Combine(world.Root, $"{name}.{++_started}"), name);
        var process = new SimulatedProcess(this, processName, link.FullName);
        Processes.Add(process);
        process.Begin(run);
        Started?.Invoke(process);
        return process;
    }

    public void PowerOn()
    {
        if (IsOn)
            return;

        (IsOn, BootedAt, Boots) = (true, world.Clock.Elapsed, Boots + 1);
        world.Say(name, "boots");
        Booted?.Invoke(this);
    }

    /// <summary>Cuts the power. Peers are told nothing: their connections stay silent.</summary>
    public void PowerOff()
    {
        IsOn = false;
        world.Say(name, "is off");
        foreach (var process in Processes.ToList())
            process.Kill();
        Redirects.Clear();
        LeasedAddresses.Clear();
        if (Directory.Exists(Paths.At("run")))
            Directory.Delete(Paths.At("run"), recursive: true);
    }

    public override string ToString() => name;
}

internal sealed record Listener(SimulatedProcess Process, Server Server);
