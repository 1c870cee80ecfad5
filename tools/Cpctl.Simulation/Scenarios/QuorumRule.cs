using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Scenarios;

/// <summary>
/// cpctl never costs a quorum that would have held. When it stops a serving voter or changes the voters, and no quorum is left, it is to
/// blame unless a majority could have looked healthy when it decided. A voter that cpctl itself has stopped never counts as healthy.
/// Nor does cpctl disrupt two voters at once, even if a quorum is left.
/// </summary>
internal sealed class QuorumRule(Truth truth, Faults faults, Aim aim)
{
    /// <summary>How long before an act the observations behind it may have been made, with timeouts and a slow network.</summary>
    private static readonly TimeSpan Observation = TimeSpan.FromSeconds(15);

    /// <summary>An approval for a reboot lasts 20 seconds, and the shutdown follows it.</summary>
    private static readonly TimeSpan BeforeReboot = TimeSpan.FromSeconds(60);

    /// <summary>Members are seen once a second, and etcd stops serving shortly before it exits.</summary>
    private static readonly TimeSpan JustNow = TimeSpan.FromSeconds(2);

    private readonly Dictionary<MemberEntry, Sighting> _seen = [];
    private List<MemberEntry> _voters = [];
    private List<MemberEntry> _members = [];
    private List<MemberEntry> _disrupted = [];

    /// <summary>The voters at a permitted outage since the last check. A change to them came before it, and is not its cause.</summary>
    private List<MemberEntry> _mayBeDown = [];

    public void Check()
    {
        var cluster = truth.EtcdCluster;
        SeeMembers();

        List<MemberEntry> voters = [.. cluster.Voters];
        if (_voters.Count > 0 && !voters.SequenceEqual(_voters) && !voters.SequenceEqual(_mayBeDown))
            Judge($"the voters changed from {Names(_voters)} to {Names(voters)}", truth.Now - JustNow);
        CheckOverlap([.. _voters.Except(voters)]);
        if (cluster.Members.Except(_members).Concat(_members.Except(cluster.Members)).FirstOrDefault() is { } changed)
            aim.Announce(Aim.MemberChange, changed.Machine);
        (_voters, _members, _mayBeDown) = (voters, [.. cluster.Members], []);
    }

    /// <summary>Call this also before a fault, or a member that has returned since the last check would count as long gone.</summary>
    public void SeeMembers()
    {
        foreach (var member in truth.EtcdCluster.Members)
            See(member);
    }

    /// <summary>Call this when a port opens, or a member that joins, is promoted and stops between two checks is missed.</summary>
    public void SeeLearners() => truth.EtcdCluster.Members.Where(member => member.IsLearner).ToList().ForEach(See);

    private static string Names(IEnumerable<MemberEntry> members) => string.Join(' ', members.Select(member => member.Machine));

    private void See(MemberEntry member)
    {
        if (!_seen.TryGetValue(member, out var seen))
            _seen[member] = seen = new Sighting { Healthy = truth.Now };
        if (member.Running is not { HasLeader: true } running)
            return;

        var port = running.Machine.Ports.GetValueOrDefault(running.Settings.ClientPort);
        if (port is null || port.Server != running)
            return;

        if (seen.Process != port.Process)
        {
            var pod = Truth.Running(running.Machine, ComponentNames.Etcd).First(one => one.Process == port.Process).Container.Pod;
            (seen.Process, seen.Manifest) = (port.Process, running.Machine.Paths.Manifest(pod));
            (seen.Wanted, seen.IsStopped) = (truth.Now, false);
            port.Process.Ending += () => Ended(member, seen, port.Process);
        }

        // A kubelet that is down stops a pod long after the agent has decided.
        (seen.Healthy, seen.Wanted) = (truth.Now, File.Exists(seen.Manifest) ? truth.Now : seen.Wanted);
    }

    private void Ended(MemberEntry member, Sighting seen, SimulatedProcess process)
    {
        var voters = member.Cluster.Voters.ToList();
        if (faults.HasStruck(process) || truth.Now - seen.Healthy > JustNow)
            return;

        // A learner may be promoted after its end.
        seen.IsStopped = true;
        if (!voters.Contains(member))
            return;

        aim.Announce(Aim.EtcdStop, process.Machine);
        if (voters.Count == 1 || (voters.Count == 2 && truth.ControlPlane.Spec.Rollout.AllowOutage))
        {
            _mayBeDown = voters;
            return;
        }

        var grant = truth.Grant;
        var mayReboot = !process.Machine.IsOn || grant?.Operation is DisruptionKinds.Reboot or DisruptionKinds.MachineTrial;
        var holder = grant is null ? "nobody holds the grant" : $"{grant.Node} holds the grant for {grant.Reason}";
        Judge($"etcd was stopped on {process.Machine} while {holder}", mayReboot ? seen.Wanted - BeforeReboot : seen.Wanted);
        CheckOverlap(removed: []);
    }

    /// <summary>A voter that stays down for longer than a grant lasts counts as broken, and other work may go on beside it.</summary>
    private bool IsDisrupted(MemberEntry voter) =>
        voter.Running is { IsDefragmenting: true }
        || (_seen.TryGetValue(voter, out var seen) && seen.IsStopped && truth.Now - seen.Healthy < DisruptionQueueEntry.Lifetime);

    /// <param name="removed">The voters that have gone since the last check.</param>
    private void CheckOverlap(List<MemberEntry> removed)
    {
        List<MemberEntry> disrupted = [.. truth.EtcdCluster.Voters.Where(IsDisrupted)];
        if (disrupted.Count > 1)
            truth.World.Violate("overlap", $"cpctl disrupts these voters at once: {Names(disrupted)}");

        // Removing a member that is down needs no grant, and under a fault a healthy one may seem to be down.
        var healthy = removed.FindAll(voter => !_seen[voter].IsStopped && truth.Now - _seen[voter].Healthy <= JustNow);
        if (faults.IsCalm && healthy.Count > 0 && disrupted.Exists(_disrupted.Contains))
            truth.World.Violate("overlap", $"the healthy voter on {Names(healthy)} was removed while cpctl disrupted {Names(disrupted)}");
        _disrupted = disrupted;
    }

    private void Judge(string act, TimeSpan decided)
    {
        var voters = truth.EtcdCluster.Voters.ToList();
        var down = voters.FindAll(voter =>
            _seen.TryGetValue(voter, out var seen) && (seen.IsStopped || seen.Healthy < decided - Observation)
        );
        if (!truth.EtcdCluster.HasQuorum && voters.Count - down.Count <= voters.Count / 2)
        {
            var since = down.Select(voter => $"{voter.Machine} for {(truth.Now - _seen[voter].Healthy).TotalSeconds:0} s");
            truth.World.Violate("quorum", $"{act}; of {voters.Count} voters these are down: {string.Join(", ", since)}");
        }
    }

    private sealed class Sighting
    {
        public SimulatedProcess? Process { get; set; }

        public string? Manifest { get; set; }

        /// <summary>When the member last followed a leader and answered clients.</summary>
        public TimeSpan Healthy { get; set; }

        /// <summary>When the manifest of its pod last existed.</summary>
        public TimeSpan Wanted { get; set; }

        /// <summary>Whether cpctl has stopped it, and it has not been healthy since.</summary>
        public bool IsStopped { get; set; }
    }
}
