using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Pki.Rotation;

/// <summary>
/// The operator's access to the cluster's CAs and keys in the signers Secret, which it verifies against those on its own disk.
/// </summary>
/// <param name="client">A client with the operator's permissions.</param>
/// <param name="recorder">Records an Event when the Secret fails verification.</param>
/// <param name="nodes">Every ControlPlaneNode.</param>
/// <param name="node">The operator's own node.</param>
/// <param name="logger">Logs why the Secret failed verification.</param>
internal sealed partial class OperatorSignersSecret(
    IKubernetesClient client,
    EventRecorder recorder,
    Informer<ControlPlaneNode> nodes,
    OperatorNodeIdentity node,
    ILogger logger
)
{
    private readonly SignersSecretStore _sealed = new(client);
    private readonly EvictedNodes _evicted = new(client);
    private bool _isJudged;

    /// <summary>
    /// Verifies the Secret with the cluster's CAs and keys, once per leadership term. Signs the Secret if an older cpctl left it unsigned,
    /// and restores this node's encrypted copy if it was removed.
    /// </summary>
    internal async Task JudgeAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (_isJudged)
            return;

        var own = node.Signers();
        var secret = await _sealed.GetAsync(cancellationToken);
        if (secret is not null && SignersSecretCheck.Of(secret, own) is SignersSecretCheck.UnsignedSecret unsigned)
        {
            using var opened = node.Key();
            _isJudged =
                SignersSecretStore.Open(secret, node.Name, opened) is { } published
                && published.ToJson().AsSpan().SequenceEqual(own.ToJson())
                && await _sealed.SignAsync(secret, unsigned, own, cancellationToken);
        }
        else if (
            secret is null
            || (
                secret.Data?.ContainsKey(node.Name) != true
                && nodes.Get(null, node.Name) is { Spec: { Role: NodeRoles.ControlPlane, Leave: not true } }
            )
        )
        {
            using var opened = node.Key();
            _isJudged = await _sealed.PutAsync(own, node.Name, opened.PublicKey, cancellationToken);
        }
        else
        {
            _isJudged = await OpenAsync(secret, controlPlane, cancellationToken) is not null;
        }
    }

    internal Task<Secret?> GetAsync(CancellationToken cancellationToken) => _sealed.GetAsync(cancellationToken);

    /// <summary>Publishes the updated CAs and keys of the cluster to every control-plane node that was not evicted.</summary>
    /// <returns>False when the Secret has changed since it was read.</returns>
    /// <exception cref="InvalidOperationException">A node may have no copy in the Secret, and so never get the updated keys.</exception>
    internal async Task<bool> ReplaceAsync(RotationContext context, Secret secret, SignerSet next, CancellationToken cancellationToken)
    {
        var signers = context.Signers;
        var boxes = SignersSecretStore.VerifiedBoxes(secret, signers);
        var known = nodes.List();

        if (context.ControlPlane.Status?.Etcd?.Members is not [_, ..] members)
            throw new InvalidOperationException("the next keys are held back until status.etcd lists etcd's members");

        // A deleted ControlPlaneNode returns only when its node reaches the API, so until then only its etcd member shows that it exists.
        var votersWithoutObject = members
            .Where(member => !member.IsLearner && known.All(one => one.Metadata.Name != member.Name))
            .Select(member => member.Name);
        var without = known
            .Where(one => one.Spec is { Role: NodeRoles.ControlPlane, Leave: not true })
            .Select(one => one.Metadata.Name!)
            .Concat(votersWithoutObject)
            .FirstOrDefault(name => !boxes.ContainsKey(name));
        return without is null
            ? await _sealed.ReplaceAsync(secret, signers, next, await _evicted.ListAsync(cancellationToken), cancellationToken)
            : throw new InvalidOperationException(
                $"the next keys are held back, because Secret {WellKnownNames.SystemNamespace}/{WellKnownNames.SignersSecret} "
                    + $"has no copy for {without}. The operator there adds a missing one, so delete a damaged one; "
                    + $"if the node is gone, run `cpctl node remove {without}` (for a member added by hand, `etcdctl member remove`)"
            );
    }

    /// <summary>
    /// Decrypts the cluster's CAs and keys from the signers Secret. Records an Event and returns null when they fail verification against
    /// those on this node's disk.
    /// </summary>
    internal async Task<SignerSet?> OpenAsync(Secret secret, ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        try
        {
            using var opened = node.Key();
            return SignersSecretStore.Open(secret, node.Name, opened, node.Signers());
        }
        catch (CryptographicException e)
        {
            LogRefused(logger, e.Message);
            FailureTracker.Current?.Notice("verifying the published signers", e);
            await recorder.RecordAsync(controlPlane, EventSeverity.Warning, SignersSecretStore.RefusedReason, e.Message, cancellationToken);
            return null;
        }
    }

    [LoggerMessage(2202, LogLevel.Error, "The published signers are rejected: {Reason}.")]
    private static partial void LogRefused(ILogger logger, string reason);
}
