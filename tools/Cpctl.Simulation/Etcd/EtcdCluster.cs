using Cpctl.Api.Contract.Resources;
using Cpctl.Simulation.Kernel;
using Etcdserverpb;

namespace Cpctl.Simulation.Etcd;

/// <summary>
/// One etcd cluster, without a raft log. Members that follow the leader have the cluster's state; the others keep the state at which they
/// lost it. A leader is lost at the very moment of a cut, and everything that recovers does so at a tick, once a second.
/// </summary>
internal sealed class EtcdCluster
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly List<MemberEntry> _members = [];
    private Member[] _listed = [];
    private MemberEntry? _leader;
    private TimeSpan _electionAt;
    private TaskCompletionSource? _next;
    private ulong _otherEntries;

    public EtcdCluster(World world, ulong? id = null, KeyStore? restored = null)
    {
        World = world;
        (Id, Store) = (id ?? NewId(), restored ?? new());
        RestoredRevision = Store.Compacted;
        world.Part<EtcdClusters>().All.Add(this);
        Store.Changed += _ => Signal();
        _ = world.Clock.CreateTimer(_ => Tick(), null, Second, Second);
    }

    public World World { get; }

    public ulong Id { get; }

    public KeyStore Store { get; }

    /// <summary>The revision at which a restored cluster began; zero for any other.</summary>
    public long RestoredRevision { get; }

    public IReadOnlyList<MemberEntry> Members => _members;

    public IEnumerable<MemberEntry> Voters => _members.Where(member => !member.IsLearner);

    public List<MemberEntry> Removed { get; } = [];

    public List<AlarmMember> Alarms { get; } = [];

    public SortedSet<string> Roles { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<long, (TimeSpan Life, TimeSpan End)> Leases { get; } = [];

    /// <summary>The minor release of the oldest member. It rises only while all members answer, and never falls.</summary>
    public ReleaseVersion? Version { get; private set; }

    public ulong Term { get; private set; } = 1;

    public RaftState Committed => new(Store.Revision, (ulong)(Store.Revision - RestoredRevision) + _otherEntries, Term, _listed, Version);

    public MemberEntry? Leader
    {
        get
        {
            NoticeCuts();
            return _leader;
        }
    }

    /// <summary>Whether a voter is connected to a majority. Unlike <see cref="Leader"/>, this holds during an election.</summary>
    public bool HasQuorum => Leader is not null || Voters.Any(voter => HasMajority(voter, _ => true));

    /// <summary>Whether a real leader would still accept proposals, because it has not yet noticed that its majority is gone.</summary>
    public bool HasJustLostLeader => Leader is null && Now < _electionAt;

    /// <summary>Whether the alarm NOSPACE is raised, under which keys can be read and deleted, but not written.</summary>
    public bool IsFull => Alarms.Exists(alarm => alarm.Alarm == AlarmType.Nospace);

    /// <summary>Completes at the next change of a key or of the leader, and at the next tick.</summary>
    public Task Next => (_next ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    private TimeSpan Now => World.Clock.Elapsed;

    private IEnumerable<EtcdMember> Processes => _members.Select(member => member.Running).OfType<EtcdMember>();

    /// <summary>etcd hashes a random token or the time. The seed decides here, because the product sorts by id.</summary>
    public ulong NewId() => (ulong)World.Random.NextInt64(1, long.MaxValue) << 1;

    public MemberEntry Add(string peerUrl, bool isLearner, ulong? id = null)
    {
        var machine = World.Machines.Find(one => one.Address.ToString() == new Uri(peerUrl).Host);
        _members.Add(new MemberEntry(this, id ?? NewId(), peerUrl) { IsLearner = isLearner, Machine = machine });
        Commit();
        return _members[^1];
    }

    public void Remove(MemberEntry member)
    {
        _members.Remove(member);
        Removed.Add(member);
        member.RemovedAt = Now;
        Commit();
        member.Running?.StopFollowing();
    }

    /// <summary>Commits a raft entry that changes no key. Call it after changing a member.</summary>
    public void Commit()
    {
        _otherEntries++;
        var before = _listed;
        _listed = [.. _members.OrderBy(member => member.Id).Select(member => member.ToMessage())];
        if (!before.SequenceEqual(_listed))
            SaveAll();
        DropLostLinks();
    }

    public void Attach(EtcdMember member)
    {
        (member.Entry.Running, member.Entry.Machine) = (member, member.Machine);
        Tick();
    }

    /// <summary>Cuts raise no event, so whoever asks for the leader looks for them first.</summary>
    public void NoticeCuts()
    {
        if (World.Cuts.Count > 0)
            DropLostLinks();
    }

    public void DropLostLinks()
    {
        foreach (var member in Processes)
            member.Links.RemoveAll(link => link.Peer.HasLeft || !World.Reaches(member.Machine, link.Peer.Machine));

        if (_leader is not null && !(_members.Contains(_leader) && HasMajority(_leader, _ => true)))
        {
            World.Say("etcd", $"{_leader.Name} no longer leads");
            (_leader, _electionAt) = (null, Now + Second);
        }

        foreach (var member in Processes.Where(member => !member.IsLinkedTo(_leader)))
            member.StopFollowing();
    }

    /// <summary>A leader that stops gives its role to the voter that it has been connected to for longest.</summary>
    public void HandOver(EtcdMember from)
    {
        if (Leader == from.Entry && from.Links.Select(link => link.Peer).FirstOrDefault(CanLead) is { } successor)
            Elect(successor.Entry);
    }

    public bool CanLead(EtcdMember member) => member.Follows && !member.Entry.IsLearner && HasMajority(member.Entry, _ => true);

    public void Elect(MemberEntry leader)
    {
        World.Say("etcd", $"{leader.Running!.Settings.Name} leads");
        (_leader, Term) = (leader, Term + 1);
        foreach (var (id, lease) in Leases.ToList())
            Leases[id] = (lease.Life, Now + lease.Life);
        Commit();
        Signal();
    }

    private bool HasMajority(MemberEntry voter, Func<EtcdMember, bool> agrees) =>
        voter.Running is { } running && Voters.Count(other => running.IsLinkedTo(other) && agrees(other.Running!)) > Voters.Count() / 2;

    private void Tick()
    {
        NoticeCuts();
        var running = Processes.ToList();
        foreach (var one in running)
        {
            foreach (var other in running.Where(other => !one.IsLinkedTo(other.Entry) && one.Settings.CanConnect(other.Settings)))
            {
                one.Links.Add((other, Now));
                other.Links.Add((one, Now));
            }
        }

        if (_leader is null && Now >= _electionAt)
        {
            var able = Voters.Where(voter => HasMajority(voter, other => other.Applied.Index <= voter.Running!.Applied.Index)).ToList();
            if (able.Count > 0)
                Elect(able[World.Random.Next(able.Count)]);
        }

        if (_leader?.Running is { } leader)
            Lead(leader, running);

        foreach (var gone in Removed.Where(one => Now >= one.RemovedAt + Second).Select(one => one.Running).OfType<EtcdMember>())
        {
            if (running.Exists(peer => gone.Settings.CanConnect(peer.Settings)))
                gone.ExitAsRemoved();
        }

        Signal();
    }

    private void Lead(EtcdMember leader, List<EtcdMember> running)
    {
        foreach (var member in running.Where(member => leader.IsLinkedTo(member.Entry)))
        {
            member.CatchUp();
            if (member.Follows && !IsFull && member.FileBytes > member.Settings.Quota)
                Alarms.Add(new AlarmMember { MemberID = member.Entry.Id, Alarm = AlarmType.Nospace });
        }

        var oldest = running.Min(member => member.Settings.Version)!;
        if (_members.TrueForAll(leader.IsLinkedTo) && (Version is null || oldest.IsNewerMinorThan(Version)))
        {
            Version = oldest with { Patch = 0 };
            SaveAll();
        }

        foreach (var id in Leases.Where(lease => lease.Value.End <= Now).Select(lease => lease.Key).ToList())
        {
            Leases.Remove(id);
            foreach (var value in Store.Range("").Where(value => value.Lease == id))
                Store.Delete(value.Key);
        }
    }

    private void SaveAll()
    {
        foreach (var member in Processes.Where(member => member.Follows))
            member.Save();
    }

    private void Signal()
    {
        _next?.SetResult();
        _next = null;
    }
}

/// <summary>All clusters that have ever existed in a world, oldest first.</summary>
internal sealed class EtcdClusters
{
    public List<EtcdCluster> All { get; } = [];
}

/// <summary>An entry of the member list. It outlives the member's processes.</summary>
internal sealed class MemberEntry(EtcdCluster cluster, ulong id, string peerUrl)
{
    public EtcdCluster Cluster => cluster;

    public ulong Id => id;

    /// <summary>Empty until the member has started.</summary>
    public string Name { get; set; } = "";

    public string PeerUrl { get; set; } = peerUrl;

    public string[] ClientUrls { get; set; } = [];

    public bool IsLearner { get; set; }

    /// <summary>Whether the member's hash differs from the others'. It still serves the cluster's keys.</summary>
    public bool HasDiverged { get; set; }

    public EtcdMember? Running { get; set; }

    public Machine? Machine { get; set; }

    /// <summary>The state at which the member last stopped following the leader.</summary>
    public RaftState Acknowledged { get; set; } = RaftState.None;

    public TimeSpan? RemovedAt { get; set; }

    public Member ToMessage() =>
        new()
        {
            ID = id,
            Name = Name,
            IsLearner = IsLearner,
            PeerURLs = { PeerUrl },
            ClientURLs = { ClientUrls },
        };
}

/// <summary>What a cluster has committed, or a member has applied.</summary>
internal sealed record RaftState(long Revision, ulong Index, ulong Term, IReadOnlyList<Member> Members, ReleaseVersion? Version)
{
    public static RaftState None { get; } = new(1, 0, 0, [], null);
}
