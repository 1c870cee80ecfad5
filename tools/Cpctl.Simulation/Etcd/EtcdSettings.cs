using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Etcd;

/// <summary>The flags of an etcd process. etcd reads its trusted CAs at its start, and its own certificates at each handshake.</summary>
internal sealed class EtcdSettings(SimulatedProcess process, Container container)
{
    private readonly string _clientAuthorities = File.ReadAllText(container.PathOf("trusted-ca-file")!);
    private readonly string _peerAuthorities = File.ReadAllText(container.PathOf("peer-trusted-ca-file")!);

    public Machine Machine => process.Machine;

    public ReleaseVersion Version { get; } = ReleaseVersion.Parse(container.Version);

    public string Name => container.Flag("name")!;

    public string DataDirectory => container.PathOf("data-dir")!;

    public string PeerUrl => container.Flag("initial-advertise-peer-urls")!;

    public string ClientUrl => container.Flag("advertise-client-urls")!;

    public int ClientPort => new Uri(ClientUrl).Port;

    /// <summary>The peer port, and the metrics port if there is one.</summary>
    public IEnumerable<int> OtherPorts =>
        new[] { PeerUrl, container.Flag("listen-metrics-urls") }.OfType<string>().Select(url => new Uri(url).Port);

    public HashSet<string> InitialPeers { get; } =
        container.Flag("initial-cluster")!.Split(',').Select(peer => peer.Split('=', 2)[1]).ToHashSet(StringComparer.Ordinal);

    public bool IsNew => container.Flag("initial-cluster-state") == "new";

    public bool IsStrict => container.Flag("strict-reconfig-check") != "false";

    public long Quota { get; } = long.Parse(container.Flag("quota-backend-bytes") ?? "2147483648", CultureInfo.InvariantCulture);

    public X509Certificate2Collection ServerChain => Trust.Read(container.PathOf("cert-file")!);

    private X509Certificate2Collection PeerChain => Trust.Read(container.PathOf("peer-cert-file")!);

    public bool Admits(Caller caller) => Trust.Verifies(caller.Certificates, _clientAuthorities, Machine.Now);

    /// <summary>Whether a new connection between two peers succeeds now.</summary>
    public bool CanConnect(EtcdSettings peer) => process.World.Reaches(Machine, peer.Machine) && Trusts(peer) && peer.Trusts(this);

    private bool Trusts(EtcdSettings peer) => Trust.Verifies(peer.PeerChain, _peerAuthorities, Machine.Now);
}
