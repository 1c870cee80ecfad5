using Cpctl.Agent.Logging;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Certificates;

/// <summary>Prepares a worker's files. A worker has no CA keys, so it requests its certificates from the operator.</summary>
/// <param name="committed">The revision that the worker runs, from which <see cref="Keys"/> is read; null while there is none.</param>
internal sealed class WorkerCredentialsPreparer(
    IKubernetesClient client,
    NodePaths paths,
    NodeIdentity node,
    Func<TargetRevision?> committed,
    ExpiredClientCertRestarter expired,
    TimeProvider time,
    ILogger logger
) : INodeCredentialsPreparer
{
    private readonly WorkerCaProvider _trust = new(client, paths);
    private readonly CpctlHostInstaller _programs = new(paths.BinDirectory);

    /// <summary>The generation of the cluster's keys with which this worker's components were started; those on disk may differ.</summary>
    public ClusterKeysStatus? Keys => committed() is { } revision ? RevisionKeys.Read(revision.Files) : null;

    public IReadOnlyList<CertificateStatus> Certificates { get; private set; } = [];

    public Task PrepareAsync(TargetRevision target, CancellationToken cancellationToken)
    {
        RevisionSettingsFile.Write(target, paths);
        _programs.Publish(CpctlHostInstaller.OfThisProcess());
        return RenewAsync(RevisionKeys.Read(target.Files)?.KeyRing(RotationName.Cluster), cancellationToken);
    }

    public Task RenewCertificatesAsync(CertificateRenewalRequest? asked, CancellationToken cancellationToken) =>
        RenewAsync(wanted: null, cancellationToken);

    private async Task RenewAsync(KeyRingStatus? wanted, CancellationToken cancellationToken)
    {
        if (RevisionSettingsFile.TryRead(paths) is not { } spec)
            return;

        var settings = PkiSettings.From(spec, node.Endpoint);
        var bundle = await _trust.SyncAsync(wanted, cancellationToken);
        var files = NodeCredentials.EnsureWorkerFiles(bundle, settings, node, paths);
        foreach (var file in files.Written)
            AgentLog.CredentialWritten(logger, file);

        var leaves = await new WorkerCertificateRenewer(client, paths, time).EnsureAllAsync(
            node,
            AuthorityBundle.Read(bundle),
            settings.KeyAlgorithm,
            settings.RenewBefore,
            cancellationToken
        );
        Certificates = CertificateStatusBuilder.Of(leaves, files.Authorities, CertificateRenewers.Operator, logger);
        await expired.RestartAsync(leaves, cancellationToken);
    }
}
