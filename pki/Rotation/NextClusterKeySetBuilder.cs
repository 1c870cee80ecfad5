using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Rotation.Provided;
using Cpctl.Pki.Rotation.Schedule;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>
/// Computes the cluster's CAs and keys after a rotation's next step, with a key generated from the spec or a user-supplied CA.
/// </summary>
internal sealed class NextClusterKeySetBuilder(
    IKubernetesClient client,
    Informer<ControlPlaneNode> nodes,
    OperatorNodeIdentity node,
    TimeProvider time
)
{
    private readonly UserSuppliedCaSecret _provided = new(client);

    /// <summary>Why the next key rotation step has to wait for a KMS plugin; null when it need not.</summary>
    public string? Objection(RotationStep next, RotationContext context) =>
        KmsReadiness.Objection(next, context, () => Settings(context), nodes.List());

    /// <returns>The CAs and keys after the step (null if unchanged), or the reason why the user-supplied CA cannot be used.</returns>
    public async Task<(SignerSet? Moved, string? Problem)> DecideAsync(
        RotationStep next,
        RotationContext context,
        KeyRotationStrategy rotated,
        CancellationToken cancellationToken
    )
    {
        var (moved, problem) =
            ProvidedFor(context) is { } request && next is RotationStep.NoRotationInProgress
                ? await WithProvidedAsync(context, (CaRotationStrategy)rotated, request, cancellationToken)
                : (After(next, context, rotated), null);
        var isAsked = RotationRequest.Of(context.ControlPlane)?.Id == context.Rotation.Id;
        return (isAsked ? moved?.BegunFor(context.Rotation.Id) : moved, problem);
    }

    /// <summary>Deletes the Secret that holds a user-supplied CA, if this rotation was requested with such a CA.</summary>
    public Task ForgetProvidedAsync(RotationContext context, CancellationToken cancellationToken) =>
        ProvidedFor(context) is null ? Task.CompletedTask : _provided.RemoveAsync(cancellationToken);

    private SignerSet? After(RotationStep next, RotationContext context, KeyRotationStrategy rotated)
    {
        var isRunning = NextRotationSelector.Running(context.ControlPlane) is not null;
        return next switch
        {
            _ when EncryptionConfigChangeDetector.IsWithdrawn(context, () => Settings(context)) =>
                EncryptionRotationStrategy.PublishAnother(context.Signers, Settings(context), time),

            // The step is Nothing both before a rotation starts and after its old key is dropped. Generate a key only in the first case.
            RotationStep.NoRotationInProgress when !isRunning => rotated.Publish(context.Signers, Settings(context), time),
            RotationStep.ActivateNextKey when isRunning => rotated.Activate(context.Signers),
            RotationStep.DropRetiredKey when isRunning => rotated.Drop(context.Signers),
            _ => null,
        };
    }

    /// <summary>
    /// Returns the settings for a rotation's new key. A change to the spec's encrypted resources or KMS is left out until every API server
    /// can work with it. Nothing would catch a bad change later, because agents load new keys directly, without a validated rollout.
    /// </summary>
    private PkiSettings Settings(RotationContext context)
    {
        var settings = PkiSettings.From(context.ControlPlane.Spec, node.Endpoint);
        var keys = context.Signers.Encryption;
        return EncryptionConfigChangeDetector.IsDue(context.ControlPlane, keys, nodes.List())
            ? settings
            : settings with
            {
                EncryptedResources = keys.Active.Resources,
                Kms = keys.Active.Kms,
            };
    }

    /// <summary>
    /// Returns the user's request for this rotation if it supplies its own CA and the status does not show the rotation yet; otherwise
    /// null. Matching the id is not enough, because a scheduled rotation may reuse a completed request's id.
    /// </summary>
    private static RotationRequest? ProvidedFor(RotationContext context) =>
        NextRotationSelector.Running(context.ControlPlane) is null
        && RotationRequest.IsPending(context.ControlPlane)
        && RotationRequest.Of(context.ControlPlane) is { IsProvided: true } request
        && request.Id == context.Rotation.Id
            ? request
            : null;

    /// <summary>
    /// Returns the cluster's keys with the user-supplied CA added as the next CA, or the reason why that CA is unusable. The CA is
    /// validated again, because the CLI could not see all of the cluster's CAs and time may have passed.
    /// </summary>
    private async Task<(SignerSet? Moved, string? Problem)> WithProvidedAsync(
        RotationContext context,
        CaRotationStrategy rotated,
        RotationRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var key = node.Key();
            var authority = await _provided.OpenAsync(request, node.Name, key, cancellationToken);
            var problems = UserSuppliedCaValidator.Problems(authority, rotated.Kind, context.Signers, time.GetUtcNow());
            return problems.Count == 0 ? (rotated.Publish(context.Signers, authority), null) : (null, string.Join("; ", problems));
        }
        catch (CryptographicException e)
        {
            return (null, $"the provided CA can't be read: {e.Message}");
        }
    }
}
