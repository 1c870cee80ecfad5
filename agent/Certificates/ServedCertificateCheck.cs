using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Logging;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Kubelets;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Certificates;

/// <summary>
/// Checks that servers present the certificates that are on disk. etcd reloads them for each connection, and the API server within a
/// minute. A kubelet that does not is restarted, which restarts no pod: before 1.31 none does, and 1.34 still serves the old
/// certificate to clients that connect by IP address (kubernetes/kubernetes#133001).
/// </summary>
internal sealed class ServedCertificateCheck(
    INodeCredentialsPreparer files,
    ServedFingerprint served,
    NodePaths paths,
    TimeProvider time,
    ILogger logger
) : INodeCredentialsPreparer
{
    private const string Kubelet = "kubelet";

    /// <summary>How long a kubelet gets to reload a renewed certificate by itself. One that can is notified of the file's change.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <summary>The time between restarts of a kubelet that serves another certificate even after a restart.</summary>
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(3);

    private (string Fingerprint, long Since)? _unread;
    private string? _restartedFor;

    public ClusterKeysStatus? Keys => files.Keys;

    public NodeSigningKeysStatus? Signers => files.Signers;

    public IReadOnlyList<CertificateStatus> Certificates { get; private set; } = [];

    /// <summary>
    /// Creates the <see cref="INodeCredentialsPreparer"/> for the node's role, wrapped in this check. A worker gets its certificates from
    /// the operator; a control-plane node issues them with the CA keys on its disk.
    /// </summary>
    /// <param name="committed">The revision that the node runs; null while there is none.</param>
    public static ServedCertificateCheck Of(
        IKubernetesClient client,
        NodePaths paths,
        NodeIdentity node,
        IAgentApi api,
        Func<TargetRevision?> committed,
        ExpiredClientCertRestarter expired,
        TimeProvider time,
        ILogger logger
    )
    {
        INodeCredentialsPreparer files =
            node.Role == NodeRole.Worker
                ? new WorkerCredentialsPreparer(client, paths, node, committed, expired, time, logger)
                : new NodeCredentialsPreparer(paths, node, Signers(), expired, time, logger);
        var served = new ServedCertificateReader(node.Ip, ServedCertificateReader.PortOf, time);
        return new ServedCertificateCheck(files, served.FingerprintAsync, paths, time, logger);

        SigningKeysFetcher Signers() =>
            new(client, paths, node, () => api.ControlPlane?.Status?.Keys?.Generation, new NodeFileArchiver(paths, time), logger);
    }

    public async Task PrepareAsync(TargetRevision target, CancellationToken cancellationToken)
    {
        await files.PrepareAsync(target, cancellationToken);
        await CompareAsync(cancellationToken);
    }

    public async Task RenewCertificatesAsync(CertificateRenewalRequest? asked, CancellationToken cancellationToken)
    {
        await files.RenewCertificatesAsync(asked, cancellationToken);
        await CompareAsync(cancellationToken);
    }

    private async Task CompareAsync(CancellationToken cancellationToken)
    {
        // Don't probe during a first install: the servers are still starting, so the probes would block the agent for seconds.
        var seen = File.Exists(paths.BootstrapEtcdEndpointFile)
            ? new string?[files.Certificates.Count]
            : await Task.WhenAll(files.Certificates.Select(certificate => served(certificate.Name, cancellationToken)));
        Certificates =
        [
            .. files.Certificates.Zip(seen, (certificate, shown) =>
                shown is null ? certificate : certificate with { Served = shown == certificate.Fingerprint }
            ),
        ];
        RestartKubelet(Certificates.FirstOrDefault(certificate => certificate.Name == Kubelet));
    }

    private void RestartKubelet(CertificateStatus? certificate)
    {
        if (certificate is not { Served: false, Fingerprint: { } fingerprint })
        {
            _unread = null;
        }
        else if (_unread is not { } unread || unread.Fingerprint != fingerprint)
        {
            _unread = (fingerprint, time.GetTimestamp());
        }
        else if (time.GetElapsedTime(unread.Since) >= (fingerprint == _restartedFor ? RepeatInterval : Limit))
        {
            AgentLog.KubeletKeepsOldCertificate(logger);
            KubeletRestartRequester.Request(paths);
            (_unread, _restartedFor) = (null, fingerprint);
        }
    }
}

/// <summary>Fetches the fingerprint of the certificate that one of this node's servers presents.</summary>
/// <param name="name">A certificate's name as in status.</param>
/// <returns>
/// SHA-256 of the served certificate, hexadecimal; null if it is not a serving certificate or the server does not answer.
/// </returns>
internal delegate Task<string?> ServedFingerprint(string name, CancellationToken cancellationToken);
