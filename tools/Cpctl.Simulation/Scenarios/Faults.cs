using Cpctl.Api.Contract.Configuration;
using Cpctl.Simulation.Administration;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Scenarios;

/// <summary>Injects faults, and remembers what they did, so that the rules can tell them from the product's own acts.</summary>
internal sealed class Faults(Truth truth)
{
    private readonly World _world = truth.World;
    private readonly HashSet<SimulatedProcess> _struck = [];
    private readonly HashSet<MemberEntry> _wiped = [];
    private int _passing;

    /// <summary>The machines without power, once for each fault.</summary>
    private readonly List<Machine> _unplugged = [];

    /// <summary>The faults that time does not heal. They spare a majority of etcd, because only a restore would help otherwise.</summary>
    public static IReadOnlyList<string> Losses { get; } = ["death", "data-loss", "no-start", "no-writes"];

    /// <summary>The faults that take minutes to overcome, so that a story has few of them.</summary>
    public static IReadOnlyList<string> Rare { get; } = ["no-operators", "delete"];

    /// <summary>The faults that a story has many of.</summary>
    public static IReadOnlyList<string> Frequent { get; } =
    [
        "kill",
        "crash",
        "power-loss",
        "isolate",
        "cut-link",
        "split",
        "watch-lag",
        "missed-watches",
        "lost-answers",
        "slow-network",
        "wrong-clock",
        "full-disk",
    ];

    public static IReadOnlyList<string> Kinds { get; } = [.. Frequent, .. Rare, .. Losses];

    /// <summary>How many faults have found a victim.</summary>
    public int Count { get; private set; }

    public List<Machine> Dead { get; } = [];

    public Deletions Deletions { get; } = new(truth);

    /// <summary>Whether no fault is under way, apart from <see cref="Losses"/>.</summary>
    public bool IsCalm => _passing == 0;

    public bool HasWiped(MemberEntry member) => _wiped.Contains(member);

    /// <summary>Whether a fault has ended this process, or may be about to.</summary>
    public bool HasStruck(SimulatedProcess process) => _struck.Contains(process);

    /// <summary>Whether a majority of etcd's voters still has its machines and data, even without one more machine.</summary>
    public bool MajoritySurvives(Machine? without = null) =>
        truth.EtcdCluster.Voters.Count(voter =>
            voter.Machine != without
            && !Dead.Contains(voter.Machine!)
            && voter.Machine is not { Broken.Count: > 0 }
            && (!_wiped.Contains(voter) || voter.Running is { Serves: true })
        )
        > truth.EtcdCluster.Voters.Count() / 2;

    /// <summary>Returns when the fault has healed.</summary>
    public async Task InjectAsync(StoryEvent fault, Machine machine, CancellationToken cancellationToken)
    {
        _world.Say("story", $"{fault}: {machine}");
        if (Begin(fault, machine) is not { } heal)
        {
            _world.Say("story", $"{fault.Kind} is left out");
            return;
        }

        Count++;
        if (fault.For > 0)
        {
            var passing = Losses.Contains(fault.Kind, StringComparer.Ordinal) ? 0 : 1;
            _passing += passing;
            await _world.DelayAsync(fault.For, cancellationToken);
            _passing -= passing;
            _world.Say("story", $"{fault.Kind} ends on {machine}");
        }

        heal();
    }

    public void Unplug(Machine machine)
    {
        _unplugged.Add(machine);
        KeepOff(machine);
    }

    /// <summary>Call this when a machine boots: a reboot that began before a loss of power must not end it.</summary>
    public void KeepOff(Machine machine)
    {
        if (!machine.IsOn || !_unplugged.Contains(machine))
            return;

        _struck.UnionWith(machine.Processes);
        machine.PowerOff();
    }

    public void ReviveDead()
    {
        Dead.ForEach(Plug);
        Dead.Clear();
    }

    private static void Nothing() { }

    private static SimulatedProcess? Victim(StoryEvent fault, Machine machine)
    {
        var processes = Truth.Running(machine, fault.What).Select(one => one.Process);
        return fault.What is ComponentNames.Kubelet or Backups.Create or Backups.Restore
                ? machine.Processes.Find(process => process.Name == fault.What)
            : fault.After == Aim.PodStart ? processes.LastOrDefault()
            : processes.FirstOrDefault();
    }

    private static Action Set<T>(Action<T> set, T wrong, T right)
    {
        set(wrong);
        return () => set(right);
    }

    /// <returns>What heals the fault; null if it can't happen now.</returns>
    private Action? Begin(StoryEvent fault, Machine machine)
    {
        var (network, watches, amount) = (machine.Part<NetworkFaults>(), machine.Part<WatchFaults>(), TimeSpan.FromSeconds(fault.Amount));
        var others = truth.Nodes.Select(one => one.Machine).Where(other => other != machine).ToList();
        switch (fault.Kind)
        {
            case "kill" when Victim(fault, machine) is { } victim:
                Kill(victim);
                return Nothing;
            case "crash" when Victim(fault, machine) is { WritesUntilCrash: 0 } victim:
                _struck.Add(victim);
                victim.WritesUntilCrash = (int)fault.Amount;

                // A process that has not written so often has met no fault.
                return () => (Count, victim.WritesUntilCrash) = (victim.WritesUntilCrash > 0 ? Count - 1 : Count, 0);
            case "power-loss" when machine.IsOn:
                Unplug(machine);
                return () => Plug(machine);
            case "death" when !Dead.Contains(machine) && MajoritySurvives(machine):
                Dead.Add(machine);
                Unplug(machine);
                return Nothing;
            case "data-loss" when MajoritySurvives(machine) && Directory.Exists(Truth.DataOf(machine)):
                _wiped.UnionWith(truth.EtcdCluster.Members.Where(member => member.Machine == machine));
                Kill(machine, ComponentNames.Etcd);
                Directory.Delete(Truth.DataOf(machine), recursive: true);
                return Nothing;
            case "no-start" or "no-writes" when fault.What.Length > 0 && MajoritySurvives(machine):
                // Without a duration the fault stays to the end of the run.
                machine.Broken.Add(fault.What);
                return fault.For > 0 ? () => machine.Broken.Remove(fault.What) : Nothing;
            case "no-operators":
                var all = _world.Machines.ToList();
                all.ForEach(one => one.Broken.Add(ComponentNames.Operator));
                all.ForEach(one => Kill(one, ComponentNames.Operator));
                return () => all.ForEach(one => one.Broken.Remove(ComponentNames.Operator));
            case "delete":
                return Deletions.Begin(fault.What);
            case "isolate":
                return Cut([machine], [.. _world.Machines.Where(other => other != machine)]);
            case "cut-link" when others.Count > 0:
                return Cut([machine], [others[(int)fault.Amount % others.Count]]);
            case "split" when others.Count > 0:
                // The amount's bits say which machines stay with the victim. The first other one never does.
                var along = others.Skip(1).Where((_, index) => (((int)fault.Amount >> index) & 1) == 1).ToList();
                return Cut([machine, .. along], [.. others.Except(along)]);
            case "missed-watches" when machine.IsOn:
                watches.Expire();
                return Nothing;
            case "watch-lag" when watches.Lag == TimeSpan.Zero:
                return Set(lag => watches.Lag = lag, amount, TimeSpan.Zero);
            case "lost-answers" when network.LostAnswers == 0:
                network.LostAnswers = (int)fault.Amount;
                return () => (Count, network.LostAnswers) = (network.LostAnswers == (int)fault.Amount ? Count - 1 : Count, 0);
            case "slow-network" when network.ExtraLatency == TimeSpan.Zero:
                return Set(latency => network.ExtraLatency = latency, amount, TimeSpan.Zero);
            case "wrong-clock" when machine.ClockOffset == TimeSpan.Zero:
                return Set(offset => machine.ClockOffset = offset, amount, TimeSpan.Zero);
            case "full-disk" when !machine.IsDiskFull:
                return Set(isFull => machine.IsDiskFull = isFull, true, false);
            default:
                return null;
        }
    }

    private void Kill(SimulatedProcess process)
    {
        _struck.Add(process);
        process.Kill();
    }

    private void Kill(Machine machine, string component) => Truth.Running(machine, component).ToList().ForEach(one => Kill(one.Process));

    private void Plug(Machine machine)
    {
        _unplugged.Remove(machine);
        if (!_unplugged.Contains(machine))
            machine.PowerOn();
    }

    private Action Cut(List<Machine> side, List<Machine> otherSide)
    {
        var cuts = side.SelectMany(one => otherSide.Select(other => (one, other))).ToList();
        _world.Cuts.AddRange(cuts);
        return () => cuts.ForEach(cut => _world.Cuts.Remove(cut));
    }
}
