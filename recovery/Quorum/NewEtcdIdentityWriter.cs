using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Maintenance;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// Records on disk that the node's etcd member belongs to the recovered or restored cluster. Once membership.json is written, cpctl starts
/// etcd only with the new data. Then the data is marked as rebuilt, so that a resumed run does not replace it again.
/// </summary>
internal sealed class NewEtcdIdentityWriter(RecoveryContext recovery)
{
    /// <param name="phase">The phase name under which the journal records that the old member's identity files were archived.</param>
    public void Write(string phase, long epoch)
    {
        if (Directory.Exists(recovery.Files.Building))
            Directory.Delete(recovery.Files.Building);
        var (member, data) = (recovery.Member, new DataDirectoryValidator(recovery.Paths.EtcdDataDirectory));
        var identity = MemberIdentity.First(member.Name, member.PeerUrl, epoch, member.Token) with
        {
            ClusterId = MemberId.ToText(member.ClusterId),
            MemberId = MemberId.ToText(member.MemberId),
            HasStarted = true,
            RoomBytes = TemporaryQuotaState.ForRestored(data.ReceivedBytes()),
        };
        if (MemberIdentity.TryLoad(recovery.Paths.MembershipFile) is { } old && old.ClusterId != identity.ClusterId)
            recovery.Record(phase, "archived-identity", recovery.Archive.Move(recovery.Paths.MembershipFile));

        data.Stamp(identity);
        identity.Save(recovery.Paths.MembershipFile);
        AtomicFile.Write(recovery.Files.Rebuilt, "", FileModes.Secret);
    }
}
