using Cpctl.Etcd.Client;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;

namespace Cpctl.TestSupport;

/// <summary>A node's real certificates in a folder of their own.</summary>
internal sealed class CertifiedNode : IDisposable
{
    private readonly string _root = TemporaryFolder.CreateInMemory().FullName;
    private readonly PkiSettings _settings = PkiSettings.From(TestSpecs.Spec(), TestSpecs.Node.Endpoint);

    public CertifiedNode()
    {
        Paths = new NodePaths(_root);
        Signers = SignerSet.Create(_settings, TimeProvider.System);
        Renew(null);
    }

    public SignerSet Signers { get; }

    public NodePaths Paths { get; }

    public EtcdCredentials Member => Load(Path.Combine(Paths.EtcdPkiDirectory, "server"));

    public EtcdCredentials Agent => Load(Path.Combine(Paths.EtcdPkiDirectory, "agent-client"));

    public EtcdCredentials ApiServer => Load(Path.Combine(Paths.PkiDirectory, "apiserver-etcd-client"));

    /// <summary>A certificate of the cluster's authority, which etcd's knows nothing of.</summary>
    public EtcdCredentials Stranger => Load(Path.Combine(Paths.PkiDirectory, "apiserver-kubelet-client"));

    /// <param name="leaf">Which of its certificates is made anew although it is good; null for none.</param>
    public void Renew(string? leaf) =>
        NodeCredentials.EnsureControlPlane(Signers, _settings, TestSpecs.Node, Paths, TimeProvider.System, name => name == leaf);

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private EtcdCredentials Load(string pair) =>
        EtcdCredentials.Load(Path.Combine(Paths.EtcdPkiDirectory, "ca.crt"), pair + ".crt", pair + ".key");
}
