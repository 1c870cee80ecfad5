using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Launch;

/// <summary>
/// The content of membership.json, which names the etcd cluster and member that a node runs. The agent (or the installer) writes the file
/// when the member is added, and <c>cpctl etcd-launch</c> reads it at every start.
/// </summary>
/// <param name="Name">The member's name: the node's, or "bootstrap".</param>
/// <param name="ClusterId">etcd's cluster id in hexadecimal; null for the cluster's first member, which generates it.</param>
/// <param name="MemberId">etcd's member id in hexadecimal; null for the very first member.</param>
/// <param name="Epoch">Counts bootstraps, restores and recoveries of this control plane: data of a lower epoch is never started.</param>
/// <param name="InitialCluster">Comma-separated name=peerURL pairs of all members, this one included, from the live member list.</param>
/// <param name="InitialClusterState">"new" for the first member, "existing" for all others.</param>
/// <param name="InitialClusterToken">Random for each epoch, so that ids never repeat.</param>
/// <param name="PeerUrl">The URL at which peers reach the member, https://ip:port.</param>
/// <param name="HasStarted">
/// Set by the agent once it has seen this member run: from then on an empty data directory is a loss, not a first start.
/// </param>
/// <param name="SkipsContentCheck">
/// Set by the agent while this member agrees with the majority and a peer differs. etcd's initial corruption check compares the member with
/// every peer and would refuse to start.
/// </param>
/// <param name="RoomBytes">The temporary quota of <c>cpctl etcd make-room</c>. It applies if it is larger than the manifest's.</param>
public sealed record MemberIdentity(
    string Name,
    string? ClusterId,
    string? MemberId,
    long Epoch,
    string InitialCluster,
    string InitialClusterState,
    string InitialClusterToken,
    string PeerUrl,
    bool HasStarted = false,
    bool SkipsContentCheck = false,
    long? RoomBytes = null
)
{
    public const string StateNew = "new";
    public const string StateExisting = "existing";

    /// <summary>Creates the identity of a new etcd cluster's first member.</summary>
    public static MemberIdentity First(string name, string peerUrl, long epoch, string token) =>
        new(name, ClusterId: null, MemberId: null, epoch, $"{name}={peerUrl}", StateNew, token, peerUrl);

    /// <summary>
    /// Creates the identity of a member that was added to a running cluster. Members that never started have no name in etcd's member list.
    /// In --initial-cluster, the joining one is called <paramref name="name"/> and the others by their ids; etcd matches only peer URLs.
    /// </summary>
    /// <returns>Null while no member of the list has the peer URL.</returns>
    public static MemberIdentity? Joining(MemberList list, string name, string peerUrl, long epoch)
    {
        if (list.Members.FirstOrDefault(m => m.HasPeerUrl(peerUrl)) is not { } self)
            return null;

        var cluster = list.Members.SelectMany(m =>
            m.PeerUrls.Select(url => $"{(m == self ? name : m.HasStarted ? m.Name : Client.MemberId.ToText(m.Id))}={url}")
        );
        var clusterId = Client.MemberId.ToText(list.ClusterId);
        return new MemberIdentity(
            name,
            clusterId,
            Client.MemberId.ToText(self.Id),
            epoch,
            string.Join(',', cluster),
            StateExisting,
            clusterId,
            peerUrl,
            self.HasStarted
        );
    }

    /// <summary>Returns this identity with a new peer URL, for a node whose address has changed.</summary>
    public MemberIdentity At(string peerUrl) =>
        this with
        {
            PeerUrl = peerUrl,
            InitialCluster = string.Join(
                ',',
                InitialCluster.Split(',').Select(member => member == $"{Name}={PeerUrl}" ? $"{Name}={peerUrl}" : member)
            ),
        };

    /// <summary>
    /// The client URLs of the members that existed when this one joined; any that answers can list the current members. Omits the bootstrap
    /// member, which listens on other ports.
    /// </summary>
    public IEnumerable<string> ClientUrlsOfInitialCluster() =>
        InitialCluster
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(member => Uri.TryCreate(member.Split('=', 2)[^1], UriKind.Absolute, out var peer) ? peer : null)
            .OfType<Uri>()
            .Where(peer => peer.Port == ComponentPorts.EtcdPeers)
            .Select(peer => EtcdUrls.Client(peer.IdnHost));

    /// <exception cref="InvalidDataException">The file is not a member identity.</exception>
    /// <exception cref="IOException">The file is missing or cannot be read.</exception>
    public static MemberIdentity Load(string path)
    {
        try
        {
            return
                JsonSerializer.Deserialize(File.ReadAllBytes(path), LaunchJsonContext.Default.MemberIdentity)
                    is {
                        Name: not null,
                        PeerUrl: not null,
                        InitialCluster: not null,
                        InitialClusterState: not null,
                        InitialClusterToken: not null
                    } identity
                ? identity
                : throw new InvalidDataException($"{path} is not a member identity");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is not a member identity: {e.Message}", e);
        }
    }

    /// <summary>Reads the member's identity from membership.json; null when there is no such file.</summary>
    public static MemberIdentity? TryLoad(string path) => File.Exists(path) ? Load(path) : null;

    /// <returns>False when the same identity was there already.</returns>
    public bool Save(string path) =>
        AtomicFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(this, LaunchJsonContext.Default.MemberIdentity), FileModes.Secret);
}
