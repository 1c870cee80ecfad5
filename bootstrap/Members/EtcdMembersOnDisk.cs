using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Members;

/// <summary>The member list and addresses stored in this node's etcd database, read from disk so that the member need not run.</summary>
/// <param name="Members">The member list as last applied to the database.</param>
/// <param name="ClientUrls">Candidate client URLs, from the member list, the ControlPlane's status and the addresses of the control-plane
/// nodes.</param>
public sealed record EtcdMembersOnDisk(IReadOnlyList<EtcdMemberListEntry> Members, IReadOnlyList<string> ClientUrls)
{
    /// <returns>Null when the database is missing, unreadable or has no members. A damaged database yields the readable part.</returns>
    public static Task<EtcdMembersOnDisk?> TryReadAsync(NodePaths paths, CancellationToken cancellationToken) =>
        Task.Run(() => TryRead(new DataDirectoryValidator(paths.EtcdDataDirectory).Database, cancellationToken), cancellationToken);

    private static EtcdMembersOnDisk? TryRead(string path, CancellationToken cancellationToken)
    {
        try
        {
            using var file = new FileByteSource(path);
            var members = SnapshotFileInspector.ReadDatabase(file, cancellationToken).Members;
            return members.Count == 0
                ? null
                : new EtcdMembersOnDisk(members, [.. members.SelectMany(member => member.ClientUrls), .. NodesIn(file, cancellationToken)]);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static IReadOnlyCollection<string> NodesIn(FileByteSource database, CancellationToken cancellationToken)
    {
        try
        {
            var facts = ControlPlaneInSnapshot.Read(database, cancellationToken);
            return KnownEtcdEndpoints.Of(facts.Nodes, facts.ControlPlane);
        }
        catch (InvalidDataException)
        {
            // Return no addresses if the etcd database is damaged or has no ControlPlane yet. Its member list is still usable.
            return [];
        }
    }
}
