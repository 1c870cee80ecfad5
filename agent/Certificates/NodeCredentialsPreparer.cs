using Cpctl.Agent.Logging;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Certificates;

/// <inheritdoc cref="INodeCredentialsPreparer"/>
internal sealed class NodeCredentialsPreparer(
    NodePaths paths,
    NodeIdentity node,
    SigningKeysFetcher signers,
    ExpiredClientCertRestarter expired,
    TimeProvider time,
    ILogger logger
) : INodeCredentialsPreparer
{
    private readonly LocalSignerSetCache _own = new(paths);
    private readonly CpctlHostInstaller _programs = new(paths.BinDirectory);

    public ClusterKeysStatus? Keys { get; private set; }

    public NodeSigningKeysStatus? Signers => _own.Describe();

    public IReadOnlyList<CertificateStatus> Certificates { get; private set; } = [];

    public async Task PrepareAsync(TargetRevision target, CancellationToken cancellationToken)
    {
        RevisionSettingsFile.Write(target, paths);

        // Make etcd's data directory private. The kubelet creates it world-readable as a volume of the agent's pod, and etcd leaves it so.
        DirectoryCreator.Ensure(paths.EtcdDataDirectory, FileModes.SecretDirectory);
        await RenewAsync(asked: null, RevisionKeys.Read(target.Files)?.Generation ?? 0, cancellationToken);
        _programs.Publish(CpctlHostInstaller.OfThisProcess());
    }

    public Task RenewCertificatesAsync(CertificateRenewalRequest? asked, CancellationToken cancellationToken) =>
        RenewAsync(asked, atLeast: 0, cancellationToken);

    private async Task RenewAsync(CertificateRenewalRequest? asked, long atLeast, CancellationToken cancellationToken)
    {
        if (RevisionSettingsFile.TryRead(paths) is { } settings && await signers.SyncAsync(atLeast, cancellationToken) is { } current)
        {
            var outcome = NodeCredentials.EnsureControlPlane(
                current,
                PkiSettings.From(settings, node.Endpoint),
                node,
                paths,
                time,
                Requested(asked),
                RevisionSettingsFile.KmsEndpoints(paths)
            );
            foreach (var file in outcome.Written)
                AgentLog.CredentialWritten(logger, file);

            Certificates = CertificateStatusBuilder.Of(outcome.Leaves, outcome.Authorities, CertificateRenewers.Agent, logger);
            await expired.RestartAsync(outcome.Leaves, cancellationToken);
            Keys = current.Generation == 0 ? null : KeysStatusBuilder.Describe(current, RotationName.All);
        }
    }

    private static Func<string, bool>? Requested(CertificateRenewalRequest? asked) =>
        asked is null ? null : name => asked.Names.Count == 0 || asked.Names.Contains(name, StringComparer.Ordinal);
}
