using Cpctl.Api.Contract;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Hosts;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Scenarios;

/// <summary>Checks what must always hold, and tells <see cref="Aim"/> of the moments that it sees.</summary>
internal sealed class Rules(Truth truth, Faults faults, Aim aim)
{
    private const int SecondsBetweenKeyChecks = 5;

    private readonly World _world = truth.World;
    private readonly HealthRule _health = new(truth);
    private readonly KeyRule _keys = new(truth);
    private readonly VoterRule _voters = new(truth, faults);
    private readonly RestoreRule _restores = new(truth);
    private readonly long _realTimers = Timer.ActiveCount;
    private int _watched;
    private int _seconds;
    private string? _granted;

    public QuorumRule Quorum { get; } = new(truth, faults, aim);

    public ProofRule Proof { get; } = new(truth);

    public TrialRule Trial { get; } = new(truth, faults);

    public bool IsInstalled { get; private set; }

    /// <summary>Starts the rules that hold only for an installed cluster.</summary>
    public void Installed()
    {
        IsInstalled = true;
        Proof.Installed();
        _voters.Installed();
    }

    /// <summary>Call this once a second, from the start.</summary>
    public void Check()
    {
        for (; _watched < _world.Machines.Count; _watched++)
            Watch(_world.Machines[_watched]);
        if (Timer.ActiveCount > _realTimers)
            _world.Violate("real timer", "something waits by the real clock, so this run can't be repeated");
        if (_world.Part<EtcdClusters>().All.Count(cluster => cluster.HasQuorum) > 1)
            _world.Violate("two clusters", "two etcd clusters have a quorum");
        if (truth.AddressHolders.Skip(1).Any())
            _world.Violate("two holders", $"the virtual address is on {string.Join(" and ", truth.AddressHolders)}");
        if (!IsInstalled)
            return;

        _restores.Check();
        Quorum.Check();
        Proof.Check();
        Trial.Check();
        _voters.Check();
        _health.Check();
        if (++_seconds % SecondsBetweenKeyChecks == 0)
            _keys.Check();

        var granted = truth.Grant?.Node;
        if (granted is not null && granted != _granted)
            aim.Announce(Aim.NewGrant, _world.Machines.Find(machine => machine.Name == granted));
        _granted = granted;
    }

    private void Watch(Machine machine)
    {
        var runtime = machine.Part<Runtime>();
        machine.Started += process => aim.Announce(process.Name, machine);
        machine.Booted += faults.KeepOff;
        machine.PortOpened += () =>
        {
            if (IsInstalled)
                Quorum.SeeLearners();
        };
        runtime.Started += container =>
        {
            Proof.Started(machine, container);
            aim.Announce(Aim.PodStart, machine);
            if (container.Arguments is [.., "agent" or "operator"])
                _ = WatchExitAsync(machine.Processes[^1]);
        };
    }

    /// <summary>The real program explains a <see cref="CpctlException"/> and exits. So may it if it can't write.</summary>
    private async Task WatchExitAsync(SimulatedProcess process)
    {
        if (await process.Ended != 1 || process.Machine.IsDiskFull || process.Machine.Broken.Exists(what => what[0] == '/'))
            return;

        var error = process.LastLines.LastOrDefault() ?? "";
        if (!error.StartsWith(typeof(CpctlException).FullName!, StringComparison.Ordinal))
            _world.Violate("unhandled exception", $"{process}: {error}");
    }
}
