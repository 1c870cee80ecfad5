using System.Net;
using Grpc.Core;

namespace Cpctl.Simulation.Kernel;

/// <summary>One run: the machines, the cuts between them, the state that models share, and the rules that were broken.</summary>
/// <param name="log">Receives every line that a process or a model says; null to keep silent.</param>
internal sealed class World(int seed, TextWriter? log) : IDisposable
{
    private readonly Dictionary<Type, object> _parts = [];

    public Scheduler Clock { get; } = new();

    /// <summary>For latencies, elections and other choices of the models.</summary>
    public Random Random { get; } = new(seed);

    /// <summary>The folder that has all disks. It is in memory.</summary>
    public string Root { get; } = Directory.CreateDirectory($"/dev/shm/cpctl-simulation-{Guid.NewGuid():N}").FullName;

    public List<Machine> Machines { get; } = [];

    /// <summary>Pairs of machines between which no packet passes, in either direction. A pair is listed once for each fault.</summary>
    public List<(Machine One, Machine Other)> Cuts { get; } = [];

    public List<Violation> Violations { get; } = [];

    /// <summary>Returns the one instance of a model's state in this world, such as etcd's clusters.</summary>
    public T Part<T>()
        where T : class, new() => (T)(_parts.TryGetValue(typeof(T), out var part) ? part : _parts[typeof(T)] = new T());

    /// <summary>Adds a machine with an empty disk. It is off.</summary>
    public Machine AddMachine(string name)
    {
        var host = Machines.Count + 11;
        Machines.Add(new Machine(this, name, new IPAddress([198, 18, (byte)(host >> 8), (byte)host])));
        return Machines[^1];
    }

    public bool Reaches(Machine from, Machine to) => from.IsOn && to.IsOn && !Cuts.Contains((from, to)) && !Cuts.Contains((to, from));

    public Task DelayAsync(double seconds, CancellationToken cancellationToken = default) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), Clock, cancellationToken);

    public void Say(string source, string text) =>
        log?.WriteLine(FormattableString.Invariant($"{Clock.Elapsed.TotalSeconds, 9:0.000} {source}: {text}"));

    /// <param name="rule">A short, fixed name. Shrinking keeps a story only if it breaks the same rule.</param>
    public void Violate(string rule, string what)
    {
        Say("VIOLATION", $"{rule}: {what}");
        Violations.Add(new Violation(Clock.Elapsed, rule, what));
    }

    /// <summary>Fails the run because of a gRPC call that no model knows, and returns the refusal for its client.</summary>
    public RpcException NotModelled(string what)
    {
        Violate("not modelled", what);
        return new RpcException(new Status(StatusCode.Unimplemented, what));
    }

    public void Dispose() => Directory.Delete(Root, recursive: true);
}

internal sealed record Violation(TimeSpan At, string Rule, string What);
