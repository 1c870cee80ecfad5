using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>Creates the cluster's CAs and keys, this node's identity, and all of the node's certificates and kubeconfigs.</summary>
public sealed class CertificatesPhase(InstallContext installation) : IPhase
{
    public string Name => PhaseNames.Certificates;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var paths = installation.Paths;
        progress.Report("signers");
        var signers = SignerSet.TryLoad(paths) ?? SignerSet.Create(installation.PkiSettings, installation.Provided, installation.Time);
        signers.Save(paths);
        using (SealingKey.LoadOrCreate(paths))
        {
            // The call above creates the key pair with which this node receives encrypted CA keys. ObjectsPhase later only reads
            // it.
        }

        var identity = LocalNodeIdentity.Of(installation.Node, NodeRole.ControlPlane, signers.ClusterId, installation.Endpoint, paths);
        identity.Save(paths);
        progress.Report("certificates and kubeconfigs");
        NodeCredentials.EnsureControlPlane(signers, installation.PkiSettings, identity, paths, installation.Time);
        installation.Signers = signers;
        installation.Identity = identity;
        return Task.CompletedTask;
    }
}
