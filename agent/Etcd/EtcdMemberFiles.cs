using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Etcd;

/// <summary>
/// The files of this node's etcd member: the data directory, and membership.json, which identifies the member that owns the data.
/// </summary>
internal sealed class EtcdMemberFiles(NodePaths paths, NodeIdentity node, TimeProvider time)
{
    private readonly NodeFileArchiver _archive = new(paths, time);

    /// <summary>The peer URL that identifies this node's member in the member list.</summary>
    public string PeerUrl { get; } = EtcdUrls.Peer(node.Ip);

    public DataDirectoryValidator Data => new(paths.EtcdDataDirectory);

    /// <summary>Loads membership.json; null when there is none.</summary>
    public MemberIdentity? TryLoad() => MemberIdentity.TryLoad(paths.MembershipFile);

    /// <summary>Loads membership.json, and corrects its peer URL if the node's address has changed.</summary>
    public MemberIdentity? Identity()
    {
        var identity = TryLoad();
        if (identity is not null && identity.PeerUrl != PeerUrl && identity.Name == node.Name)
        {
            identity = identity.At(PeerUrl);
            identity.Save(paths.MembershipFile);
        }

        return identity;
    }

    /// <summary>
    /// The etcd identity (cluster id, member id, peers) with which this node joins; null while the member list has no entry for it.
    /// </summary>
    public MemberIdentity? Invitation(ClusterView view, long epoch) =>
        MemberIdentity.Joining(new MemberList(view.ClusterId, [.. view.Members.Select(member => member.Info)]), node.Name, PeerUrl, epoch);

    /// <summary>
    /// Writes membership.json, which records this node's etcd member and cluster ids. Uses the ids stored in the data directory if that
    /// member still exists, and otherwise this node's entry in the member list.
    /// </summary>
    /// <param name="room">The other members' temporary quota. Without it, this member would raise a cluster-wide NOSPACE alarm.</param>
    /// <exception cref="InvalidOperationException">The cluster has no member for this node.</exception>
    public void WriteIdentity(ClusterView view, long epoch, long? room = null)
    {
        var data = Data;
        if (data.HasLog && data.TryReadStamp() is { MemberId: { } member } stamp && EtcdMemberListStateRule.Remembers(view, stamp))
        {
            // Rebuild membership.json from the data directory. Its --initial-cluster is a placeholder: etcd ignores it when it has data.
            new MemberIdentity(
                stamp.Name,
                stamp.ClusterId,
                member,
                stamp.Epoch,
                $"{stamp.Name}={PeerUrl}",
                MemberIdentity.StateExisting,
                stamp.InitialClusterToken,
                PeerUrl,
                HasStarted: true,
                RoomBytes: room
            ).Save(paths.MembershipFile);
            return;
        }

        var invitation = Invitation(view, epoch) ?? throw new InvalidOperationException($"no member with the peer URL {PeerUrl} is listed");
        (invitation with { RoomBytes = room }).Save(paths.MembershipFile);
    }

    public void MarkStarted() => (MemberIdentity.Load(paths.MembershipFile) with { HasStarted = true }).Save(paths.MembershipFile);

    public void SkipContentCheck(bool skip) =>
        (MemberIdentity.Load(paths.MembershipFile) with { SkipsContentCheck = skip }).Save(paths.MembershipFile);

    public void SetRoom(long bytes) =>
        (MemberIdentity.Load(paths.MembershipFile) with { RoomBytes = bytes > 0 ? bytes : null }).Save(paths.MembershipFile);

    /// <summary>Archives etcd's data, and membership.json too if <paramref name="identity"/> is true.</summary>
    public void Archive(bool identity)
    {
        // Archive the data first: data that is left without membership.json could no longer be attributed to a member.
        _archive.Move(paths.EtcdDataDirectory, "etcd", paths.EtcdArchiveDirectory);
        if (identity)
            _archive.Move(paths.MembershipFile);
    }
}
