using Cpctl.Agent.Etcd;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.Tests.Simulated;

/// <summary>
/// This node's member and an operator that admits, promotes and removes. The pod that runs longest owns the data; others wait.
/// </summary>
internal sealed class SimulatedEtcd(SimulatedNode node) : INodeEtcdMember
{
    private const int OperatorTicks = 3;

    private int _askedFor;

    public EtcdClusterStatus? Cluster => null;

    public EtcdNodeStatus? Node => new() { WantsToJoin = !HasIdentity, WantsToLeave = false };

    public IReadOnlyList<string> Endpoints => [];

    public bool HasIdentity { get; set; }

    public bool HasStarted { get; set; }

    public bool HasData { get; set; }

    public bool IsForeignData { get; set; }

    public bool HasQuorum { get; set; } = true;

    public bool IsLeader { get; set; }

    public bool GateIsShut { get; set; }

    public bool BootstrapMember { get; set; }

    public EtcdMemberListState Listed { get; set; } = EtcdMemberListState.NotListed;

    public int Archived { get; private set; }

    public string? Owner { get; private set; }

    /// <summary>Whether this node's etcd runs as a voter with a quorum.</summary>
    public bool Serves => Owner is not null && Listed == EtcdMemberListState.Voter && HasQuorum;

    /// <summary>Whether a quorum reports that this member was removed, or that its data belongs to another member.</summary>
    public bool IsGone => HasQuorum && (IsForeignData || Listed is EtcdMemberListState.NotListed or EtcdMemberListState.Invited);

    public bool BootstrapServes => node.Running(ManifestFile.BootstrapEtcd) is not null;

    public void Tick()
    {
        Operate();
        var running = node.Pods.Where(pod => pod.Component == ComponentNames.Etcd && pod.IsRunning).ToList();
        Owner = running.Exists(pod => pod.Name == Owner) ? Owner : running.MinBy(pod => pod.RunningSince)?.Name;
        if (Owner is not null && (!HasIdentity || IsForeignData || Listed is EtcdMemberListState.NotListed or EtcdMemberListState.Invited))
        {
            Owner = null; // the launcher refuses
        }

        HasData |= Owner is not null;
    }

    public Task<ObservedEtcdMember> ObserveAsync(
        IReadOnlyList<RuntimePod> pods,
        EtcdObserverInputs hints,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            new ObservedEtcdMember
            {
                HasIdentity = HasIdentity,
                HasStarted = HasStarted,
                HasData = HasData,
                State =
                    !HasQuorum ? EtcdMemberListState.Unknown
                    : HasIdentity || Listed == EtcdMemberListState.NotListed ? Listed
                    : EtcdMemberListState.Invited,
                Refusal = HasIdentity && IsForeignData ? EtcdStartRefusal.ForeignData : EtcdStartRefusal.None,
                Health = Owner is not null && HasQuorum ? PodHealth.Good : PodHealth.Bad("it does not answer"),
                IsLeader = IsLeader && Serves,
                HasOtherVoters = true,
                Backends = ["https://10.0.0.2:2379"],
                Gate = GateIsShut ? GateDecision.Refuse("another voter is down") : GateDecision.Allow("fine"),
                BootstrapMemberIsGone = !BootstrapMember,
            }
        );

    public void WriteIdentity()
    {
        HasIdentity = true;
        Listed = EtcdMemberListState.Learner;

        // In a first install the agent asks no component for its health until this file exists.
        MemberIdentity.First("cp1", "https://10.0.0.1:2380", 1, "token").Save(node.Paths.MembershipFile);
    }

    public void MarkStarted() => HasStarted = true;

    public void SetRoom(long bytes) => throw new InvalidOperationException("the database is never full here");

    public void SkipContentCheck(bool skip) => throw new InvalidOperationException("members never differ here");

    public void Archive(bool identity)
    {
        if (node.Alive.Any(pod => pod.Component == ComponentNames.Etcd))
            node.Violations.Add("etcd's data was moved from under a container");

        Archived++;
        HasData = false;
        IsForeignData = false;
        if (identity)
        {
            HasIdentity = HasStarted = false;
            Listed = EtcdMemberListState.NotListed;
        }
    }

    public Task MoveLeadershipAsync(CancellationToken cancellationToken)
    {
        IsLeader = false;
        return Task.CompletedTask;
    }

    public Task DrainAsync(string containerId, CancellationToken cancellationToken) =>
        throw new InvalidOperationException("another member always stands in here");

    private void Operate()
    {
        var waits = !HasIdentity && Listed == EtcdMemberListState.NotListed || Listed == EtcdMemberListState.Learner && Owner is not null;
        _askedFor = waits ? _askedFor + 1 : 0;
        if (_askedFor < OperatorTicks)
            return;

        Listed = Listed == EtcdMemberListState.Learner ? EtcdMemberListState.Voter : EtcdMemberListState.Invited;
        _askedFor = 0;
    }
}
