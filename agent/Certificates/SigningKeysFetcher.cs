using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Agent.Logging;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Certificates;

/// <summary>
/// Fetches the cluster's CA and signing keys (signers), which the operator has encrypted for this node, and stores them on disk. Rejects
/// keys of an older generation, and keys whose sender can't prove that it knows the keys that this node already has.
/// </summary>
/// <param name="published">The generation that the ControlPlane last reported; null if there is none.</param>
/// <param name="archive">Receives a damaged signers file.</param>
internal sealed class SigningKeysFetcher(
    IKubernetesClient client,
    NodePaths paths,
    NodeIdentity node,
    Func<long?> published,
    NodeFileArchiver archive,
    ILogger logger
)
{
    private const string Activity = "fetching the cluster's keys";

    /// <summary>How long the node's status shows a failed fetch of the keys. The next fetch comes within a minute.</summary>
    private static readonly TimeSpan ErrorLifetime = TimeSpan.FromSeconds(90);

    /// <summary>
    /// Returns the cluster's CA and signing keys (signers), after fetching a newer generation if one is published. Null when this node has
    /// no such keys and can't restore them.
    /// </summary>
    /// <param name="atLeast">The minimum generation that the caller needs.</param>
    /// <exception cref="IOException">That generation is not available.</exception>
    public async Task<SignerSet?> SyncAsync(long atLeast, CancellationToken cancellationToken)
    {
        if ((OnDisk() ?? RestoreFromSpare() ?? await RestoreAsync(cancellationToken)) is not { } own)
            return null;

        KeepSpare(own);
        if (own.IsAuthenticated && own.Generation >= Math.Max(atLeast, published() ?? 0))
            return own;

        try
        {
            using var key = SealingKey.LoadOrCreate(paths);
            if (
                await new SignersSecretStore(client).TryOpenAsync(node.Name, key, own, cancellationToken) is { } offered
                && IsNewer(offered, own)
                && offered.ClusterId == own.ClusterId
            )
            {
                offered.Save(paths);
                KeepSpare(offered);
                FailureTracker.Current?.Succeeded(Activity);
                AgentLog.SignersTakenUp(logger, offered.Generation);
                own = offered;
            }
        }
        catch (Exception e) when (own.Generation >= atLeast && e is (KubernetesApiException or KubernetesTransportException))
        {
            // Go on with the CA keys on disk, so that certificates are still renewed. The next check fetches again.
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

    /// <summary>Loads the cluster's CA and signing keys from disk. A damaged file is archived and treated as missing.</summary>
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
    /// Writes a spare copy of the cluster's keys to disk, in case both the main file and this node's encrypted copy in the API are lost.
    /// Only this node can recreate the copy in the API.
    /// </summary>
    private void KeepSpare(SignerSet signers)
    {
        try
        {
            AtomicFile.Write(paths.SpareSignersFile, signers.ToJson(), FileModes.Secret);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            FailureTracker.Current?.Notice("keeping a spare copy of the cluster's keys", e, ErrorLifetime);
        }
    }

    private SignerSet? RestoreFromSpare() =>
        FileRepair.TryLoad(() => SignerSet.FromJson(File.ReadAllBytes(paths.SpareSignersFile))) is { } spare
        && spare.ClusterId == node.ClusterId
            ? SaveRestored(spare, "the spare copy")
            : null;

    private SignerSet SaveRestored(SignerSet restored, string source)
    {
        restored.Save(paths);
        FailureTracker.Current?.Succeeded(Activity);
        AgentLog.SignersRestored(logger, restored.Generation, source);
        return restored;
    }

    /// <summary>
    /// Restores this node's lost file of CA and signing keys from the copy in the API that is encrypted to this node. As during a join, the
    /// copy is verified with the CA certificate on disk.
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
                    return SaveRestored(restored, "the copy that is sealed to it");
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
            return await new SignersSecretStore(client).TryOpenAsync(node.Name, key, pinned, cancellationToken);
        }
        catch (CryptographicException e)
        {
            AgentLog.SignersRefused(logger, e.Message);
            FailureTracker.Current?.Notice(Activity, e, ErrorLifetime);
            return null;
        }
    }

    /// <summary>
    /// Whether the CA and signing keys from the API should replace the keys on this node. A higher generation does. Within one generation,
    /// a copy with an authenticated sender replaces a copy without; the node then accepts only authenticated copies.
    /// </summary>
    private static bool IsNewer(SignerSet offered, SignerSet own) =>
        offered.Generation > own.Generation || (offered.Generation == own.Generation && offered.IsAuthenticated && !own.IsAuthenticated);
}
