using Cpctl.Agent.State;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Reset;

/// <summary>Gathers the facts for a reset from the node's files and directly from etcd's members.</summary>
internal sealed class ResetObserver(NodePaths paths, TimeProvider time)
{
    public async Task<ResetObservations> ObserveAsync(CancellationToken cancellationToken)
    {
        var identity = NodeIdentity.TryLoad(paths);
        var traces = CpctlNodeFiles.Of(paths).Any(Path.Exists);

        // Don't query etcd on a worker, a node that has left, or a clone of a node: the etcd member and objects belong to the original.
        if (identity is not { Role: NodeRole.ControlPlane } || LeftClusterMarker.Exists(paths) || File.Exists(paths.FirstMachineFile))
            return new ResetObservations(identity, traces, IsMember: false, 0, 0, null);
        try
        {
            using var pool = new EtcdClientPool(EtcdCredentialFiles.Agent(paths));
            return FromView(identity, traces, await new EtcdMemberFinder(paths, identity, pool, time).ObserveAsync(cancellationToken));
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            return new ResetObservations(identity, traces, HasMemberData(), 0, 0, HasMemberData() ? e.Message : null);
        }
    }

    /// <summary>
    /// Derives from etcd's member list whether this node is a member, and how many other voters are healthy. Without a quorum the result
    /// reports a problem, unless this node is the only voter or has no etcd data.
    /// </summary>
    internal ResetObservations FromView(NodeIdentity identity, bool traces, ClusterView view)
    {
        var own = view.FindByPeerUrl(EtcdUrls.Peer(identity.Ip));
        if (!view.IsLinearizable)
        {
            // The last voter may be reset while its etcd is down, because there are no other members to harm.
            var alone = IsBeingInstalled() || (view.Members.Count > 0 && view.Voters.All(member => member.Id == own?.Id));
            return new ResetObservations(
                identity,
                traces,
                HasMemberData(),
                0,
                0,
                alone || !HasMemberData() ? null : view.Problem ?? "no member answers"
            );
        }

        var others = view.Voters.Where(member => member.Id != own?.Id && member.Info.Name != MembershipRequests.BootstrapName).ToList();
        return new ResetObservations(identity, traces, own is not null, others.Count, others.Count(member => member.IsHealthy), null);
    }

    /// <summary>
    /// Whether this is a cluster's first node and its bootstrap is unfinished. The only other etcd member is then the temporary one that
    /// bootstrap started.
    /// </summary>
    private bool IsBeingInstalled() => File.Exists(paths.BootstrapEtcdEndpointFile) && AppliedRevisionReader.Of(paths) is null;

    private bool HasMemberData() => CpctlNodeFiles.Contents(paths.EtcdDataDirectory).Any();
}

/// <summary>What a reset has to know about the node and its cluster.</summary>
/// <param name="Identity">Null when the machine is not a node, or not yet.</param>
/// <param name="HasTraces">Whether any files of cpctl are on the machine.</param>
/// <param name="IsMember">This node has an etcd member.</param>
/// <param name="OtherVoters">Voters of etcd besides this node's.</param>
/// <param name="HealthyOtherVoters">How many of the other voters are healthy.</param>
/// <param name="Unknown">Why etcd's members could not be queried; null when they could.</param>
internal sealed record ResetObservations(
    NodeIdentity? Identity,
    bool HasTraces,
    bool IsMember,
    int OtherVoters,
    int HealthyOtherVoters,
    string? Unknown
);
