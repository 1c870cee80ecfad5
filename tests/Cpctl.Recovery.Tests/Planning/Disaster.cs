using Cpctl.Recovery.Planning;

namespace Cpctl.Recovery.Tests.Planning;

/// <summary>
/// A random disaster as it truly is. A cluster writes once a second. It may have been recovered once, while the old nodes went on writing.
/// </summary>
internal sealed class Disaster
{
    /// <summary>How many seconds the time that a disk reports may lag behind its last write.</summary>
    public const int Lag = 3;

    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 0, 0, TimeSpan.Zero);

    private readonly Random _random;

    public Disaster(int seed)
    {
        _random = new Random(seed);
        string[] names = [.. Enumerable.Range(1, _random.GetItems([1, 3, 3, 5], 1)[0]).Select(number => $"cp{number}")];
        List<History> histories = [new("a", 1, 0, names)];
        if (Chance(3))
            histories.Add(new("b", 2, _random.Next(5, 60), [.. names.Take(_random.Next(1, names.Length + 1))]));
        foreach (var name in names)
        {
            var data = AnyData(histories[^1].Voters.Contains(name) && !Chance(4) ? histories[^1] : histories[0]);
            var (isOff, isWiped) = (Chance(3), Chance(4));
            Machines.Add(
                new(name, !isOff && !Chance(8), isWiped ? null : data, !isOff && !isWiped && !Chance(6), _random.Next(3))
                {
                    IsDamaged = Chance(8),
                    IsListedAsControlPlane = !Chance(8),
                }
            );
        }

        Machines.Add(new("w1", Answers: true, null, Runs: false, 0) { IsListedAsControlPlane = false });
        var asked = _random.Next(8);
        foreach (var index in Enumerable.Range(0, _random.Next(4)))
        {
            var data = AnyData(histories[_random.Next(histories.Count)]);
            var holder = Machines[_random.Next(Machines.Count)];
            var backup = new BackupCandidate($"bundle{index}", null, data.Reported(0))
            {
                Host = holder.Answers && index != asked && Chance(2) ? holder.Name : null,
                IsAsked = index == asked,
                Damage = index != asked && Chance(8) ? "damaged" : null,
            };
            Backups.Add(backup, data);
        }

        Evidence = new([.. Machines.Where(machine => machine.Answers).Select(Witness)], [.. Backups.Keys]);
    }

    public List<Machine> Machines { get; } = [];

    public Dictionary<BackupCandidate, Data> Backups { get; } = [];

    /// <summary>What a command can see of the disaster.</summary>
    public RecoveryInventory Evidence { get; }

    public Machine this[string? name] => Machines.Single(machine => machine.Name == name);

    /// <returns>Null if the way has no readable data.</returns>
    public Data? DataOf(RecoveryOption option) => option.Backup is { } backup ? Backups[backup] : this[option.Host].Readable;

    /// <summary>The other members of its etcd that a machine reaches.</summary>
    public List<Machine> ReachedBy(Machine machine) =>
        Machines.FindAll(other =>
            other != machine && other.Runs && other.Network == machine.Network && other.Readable?.History == machine.Readable!.History
        );

    private bool Chance(int oneIn) => _random.Next(oneIn) == 0;

    private Data AnyData(History history) => new(history, _random.Next(1, 40));

    private RecoveryHostState Witness(Machine machine) =>
        new(machine.Name)
        {
            MayRunEtcd = machine.Disk is not null,
            MayRestore = machine.IsListedAsControlPlane,
            Disk = machine.Disk is null ? null : SurvivorOn(machine),
        };

    private SurvivingMember SurvivorOn(Machine machine)
    {
        var (history, writes) = machine.Disk!;
        if (machine.IsDamaged)
            return new(0, 0, [], null, false) { Epoch = history.Epoch, Damage = "damaged" };
        var present = ReachedBy(machine).ConvertAll(other => other.Name);
        var seesQuorum = (present.Count + 1) * 2 > history.Voters.Length;
        string[] absent = [.. history.Voters.Except([machine.Name, .. present])];
        return new((ulong)(writes / 10), (ulong)writes, absent, seesQuorum ? "the quorum is not lost" : null, false)
        {
            Epoch = history.Epoch,
            Present = present,
            SeesQuorum = seesQuorum,
            LastWrite = machine.Disk.Reported(_random.Next(Lag + 1)),
        };
    }

    /// <param name="Begin">The second at which the history began.</param>
    internal sealed record History(string Id, long Epoch, int Begin, string[] Voters);

    /// <summary>The first writes of a history.</summary>
    internal sealed record Data(History History, int Writes)
    {
        private int Second => History.Begin + Writes;

        /// <summary>Between histories, only times compare, and a disk's is not exact.</summary>
        public bool IsNewerThan(Data other) => Second > other.Second + (History == other.History ? 0 : Lag);

        public LastEtcdWrite Reported(int lag) => new(Start.AddSeconds(Second - lag), History.Id, Writes);
    }

    /// <param name="Answers">Whether it answers over ssh.</param>
    /// <param name="Runs">Whether its etcd runs, unless its disk is damaged.</param>
    /// <param name="Network">Machines reach each other's etcd if they have the same.</param>
    internal sealed record Machine(string Name, bool Answers, Data? Disk, bool Runs, int Network)
    {
        public bool IsDamaged { get; init; }

        public bool IsListedAsControlPlane { get; init; }

        public Data? Readable => IsDamaged ? null : Disk;
    }
}
