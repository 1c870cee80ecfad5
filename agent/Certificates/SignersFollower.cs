using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Agent.Logging;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Certificates;

/// <summary>
/// Fetches the signers (the cluster's CA and signing keys) that the operator has encrypted to this node, and stores them on disk. Rejects
/// older generations, and signers whose sender did not hold the ones on disk.
/// </summary>
/// <param name="published">The generation that the ControlPlane last reported; null if there is none.</param>
/// <param name="archive">Receives a damaged signers file.</param>
internal sealed class SignersFollower(
    IKubernetesClient client,
    NodePaths paths,
    NodeIdentity node,
    Func<long?> published,
    Archive archive,
    ILogger logger
)
{
    private const string Activity = "fetching the cluster's keys";

    /// <summary>How long an error stays in the status. The next check comes within a minute.</summary>
    private static readonly TimeSpan ErrorLifetime = TimeSpan.FromSeconds(90);

    /// <summary>Returns the current signers; null when this node has none and none can be restored.</summary>
    /// <param name="atLeast">The minimum generation that the caller needs.</param>
    /// <exception cref="IOException">That generation is not available.</exception>
    public async Task<SignerSet?> SyncAsync(long atLeast, CancellationToken cancellationToken)
    {
        var own = OnDisk() ?? await RestoreAsync(cancellationToken);
        if (own is null || (own.IsAuthenticated && own.Generation >= Math.Max(atLeast, published() ?? 0)))
            return own;

        try
        {
            using var key = SealingKey.LoadOrCreate(paths);
            if (
                await new SealedSigners(client).TryOpenAsync(node.Name, key, own, cancellationToken) is { } offered
                && IsNewer(offered, own)
                && offered.ClusterId == own.ClusterId
            )
            {
                offered.Save(paths);
                FailureTracker.Current?.Succeeded(Activity);
                AgentLog.SignersTakenUp(logger, offered.Generation);
                own = offered;
            }
        }
        catch (Exception e) when (own.Generation >= atLeast && e is (KubernetesApiException or KubernetesTransportException))
        {
            // Renew certificates with the local signers; the next check retries.
            AgentLog.SignersNotRead(logger, e.Message);
            FailureTracker.Current?.Notice(Activity, e, ErrorLifetime);
        }
        catch (CryptographicException e)
        {
            AgentLog.SignersRefused(logger, e.Message);
            FailureTracker.Current?.Notice(Activity, e, ErrorLifetime);
        }

        return own.Generation >= atLeast
            ? own
            : throw new KeysPendingException(
                $"this revision needs generation {atLeast} of the signers; the copy sealed to {node.Name} has generation {own.Generation}"
            );
    }

    /// <summary>Loads the signers. A damaged file is archived and treated as missing.</summary>
    private SignerSet? OnDisk()
    {
        try
        {
            return SignerSet.TryLoad(paths);
        }
        catch (CryptographicException e)
        {
            AgentLog.SignersDamaged(logger, e.Message);
            archive.Move(paths.SignersFile, "signers-damaged");
            return null;
        }
    }

    /// <summary>
    /// Restores lost signers from the copy that is sealed to this node. As during a join, the copy is verified with the CA on disk.
    /// </summary>
    private async Task<SignerSet?> RestoreAsync(CancellationToken cancellationToken)
    {
        var authority = Path.Combine(paths.PkiDirectory, "ca.crt");
        if (!File.Exists(paths.SealingKeyFile) || !File.Exists(authority))
            return null;

        try
        {
            using var key = SealingKey.LoadOrCreate(paths);
            var trusted = new X509Certificate2Collection();
            trusted.ImportFromPemFile(authority);
            foreach (var pinned in trusted)
            {
                if (await TryOpenAsync(key, pinned, cancellationToken) is { } restored && restored.ClusterId == node.ClusterId)
                {
                    restored.Save(paths);
                    FailureTracker.Current?.Succeeded(Activity);
                    AgentLog.SignersRestored(logger, restored.Generation);
                    return restored;
                }
            }
        }
        catch (Exception e) when (e is CryptographicException or KubernetesApiException or KubernetesTransportException)
        {
            AgentLog.SignersNotRead(logger, e.Message);
            FailureTracker.Current?.Notice(Activity, e, ErrorLifetime);
        }

        return null;
    }

    private async Task<SignerSet?> TryOpenAsync(SealingKey key, X509Certificate2 pinned, CancellationToken cancellationToken)
    {
        try
        {
            return await new SealedSigners(client).TryOpenAsync(node.Name, key, pinned, cancellationToken);
        }
        catch (CryptographicException e)
        {
            AgentLog.SignersRefused(logger, e.Message);
            FailureTracker.Current?.Notice(Activity, e, ErrorLifetime);
            return null;
        }
    }

    /// <summary>
    /// Whether the offered signers should replace the node's own. An authenticated copy also replaces an unauthenticated one of the same
    /// generation. After that, only authenticated copies are accepted.
    /// </summary>
    private static bool IsNewer(SignerSet offered, SignerSet own) =>
        offered.Generation > own.Generation || (offered.Generation == own.Generation && offered.IsAuthenticated && !own.IsAuthenticated);
}
