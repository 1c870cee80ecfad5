using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>
/// Creates this node's certificates and kubeconfigs. A control-plane node signs them itself; a worker requests them from the operator.
/// </summary>
internal sealed class CertificatesPhase(JoinContext joining) : IPhase
{
    public string Name => JoinPhaseNames.Certificates;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var settings = PkiSettings.From(joining.ControlPlane.Spec, joining.Identity.Endpoint);
        if (joining.Signers is { } signers)
        {
            NodeCredentials.EnsureControlPlane(signers, settings, joining.Identity, joining.Paths, joining.Time);
            return;
        }

        progress.Report("requesting the kubelet's certificates from the operator");
        var bundle = await AuthoritiesAsync(cancellationToken);
        NodeCredentials.EnsureWorkerFiles(bundle, settings, joining.Identity, joining.Paths);
        await new WorkerCertificateRenewer(joining.Api, joining.Paths, joining.Time).EnsureAllAsync(
            joining.Identity,
            AuthorityBundle.Read(bundle),
            settings.KeyAlgorithm,
            settings.RenewBefore,
            cancellationToken
        );
    }

    /// <summary>Fetches all CAs that the cluster trusts, not only the pinned one, because a rotation may be in progress.</summary>
    private async Task<string> AuthoritiesAsync(CancellationToken cancellationToken)
    {
        var info = await joining.Api.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken);
        return ClusterInfo.AuthoritiesOf(info) ?? joining.Authority.ExportCertificatePem() + "\n";
    }
}
