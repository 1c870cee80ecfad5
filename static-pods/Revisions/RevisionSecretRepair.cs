using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Keeps every published revision signed by all trusted CAs, and deletes Secrets that no operator of this cluster created.
/// </summary>
/// <param name="recorder">Records an Event for each deleted Secret.</param>
/// <param name="revisions">The published revisions and their verification results.</param>
/// <param name="disk">The revisions on the operator's own node.</param>
/// <param name="signers">Returns the CA keys on the operator's node; null if there are none.</param>
internal sealed partial class RevisionSecretRepair(
    IKubernetesClient client,
    EventRecorder recorder,
    RevisionStore revisions,
    RevisionsOnDisk disk,
    Func<SignerSet?> signers,
    ILogger logger
)
{
    /// <returns>True if a revision Secret needed signing or deleting, so that the informer's cache is out of date.</returns>
    public async Task<bool> RepairAsync(ControlPlane controlPlane, CancellationToken cancellationToken) =>
        await SignAsync(cancellationToken) | await RefuseAsync(controlPlane, cancellationToken);

    /// <summary>Reads this node's copy of a revision, which came from an operator; null if it is missing or unusable.</summary>
    public Revision? OnDisk(long number)
    {
        try
        {
            return disk.TryRead(number);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            LogUnreadable(logger, number, e.Message);
            return null;
        }
    }

    /// <summary>Signs revisions that an older cpctl left unsigned, and re-signs all revisions during a CA rotation.</summary>
    private async Task<bool> SignAsync(CancellationToken cancellationToken)
    {
        if (signers() is not { } own)
            return false;

        var unsigned = revisions.ToSign();
        foreach (var revision in unsigned)
            await SignAsync(revision, own, cancellationToken);

        return unsigned.Count > 0;
    }

    private Task<Secret> SignAsync(Revision revision, SignerSet own, CancellationToken cancellationToken)
    {
        var annotations = new JsonObject { [RevisionSignatures.Annotation] = RevisionSignatures.Sign(revision, own) };
        return client.MergePatchAsync(
            ResourceTypes.Secrets,
            RevisionSecret.Namespace,
            RevisionSecret.NameOf(revision.Number),
            new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = annotations } },
            cancellationToken
        );
    }

    /// <summary>
    /// Deletes Secrets that have a revision's name but fail verification: no node uses them, and they block the real revision. A Secret
    /// that matches this node's copy on disk came from an operator, and is signed instead.
    /// </summary>
    private async Task<bool> RefuseAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var refused = revisions.Refused();
        foreach (var one in refused)
        {
            if (signers() is { } own && OnDisk(one.Number) is { } ours && IsSame(one.Secret, ours))
            {
                await SignAsync(ours, own, cancellationToken);
                continue;
            }

            // Read the Secret again, bypassing the cache: another operator may have replaced or signed the Secret meanwhile.
            var name = RevisionSecret.NameOf(one.Number);
            if (
                await client.TryGetAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, name, cancellationToken) is not { } stored
                || revisions.RefusalOf(stored, one.Number) is not { } why
            )
            {
                continue;
            }

            await RemoveAsync(controlPlane, one.Number, why, cancellationToken);
        }

        return refused.Count > 0;
    }

    private async Task RemoveAsync(ControlPlane controlPlane, long number, string why, CancellationToken cancellationToken)
    {
        await client.DeleteAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, RevisionSecret.NameOf(number), cancellationToken);
        LogRefused(logger, number, why);
        await recorder.RecordAsync(
            controlPlane,
            EventSeverity.Warning,
            EventReasons.RevisionRefused,
            $"Secret revision-{number} was removed; no node used it. Reason: {why}. Find out who writes Secrets in cpctl-system",
            cancellationToken
        );
    }

    /// <summary>
    /// Repairs a Secret that has a revision's name but is missing from the cache, because its label was removed or it is not a revision. It
    /// would otherwise block that revision forever.
    /// </summary>
    /// <returns>Whether such a Secret existed.</returns>
    public async Task<bool> RepairUncachedAsync(ControlPlane controlPlane, long number, CancellationToken cancellationToken)
    {
        var name = RevisionSecret.NameOf(number);
        if (await client.TryGetAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, name, cancellationToken) is not { } secret)
            return false;

        var why = RevisionSecret.NumberOf(secret) is null ? $"its type is {secret.Type}" : revisions.RefusalOf(secret, number);
        if (why is not null)
        {
            await RemoveAsync(controlPlane, number, why, cancellationToken);
            return true;
        }

        var labels = RevisionSecret.Of(RevisionSecret.Read(secret), signers: null).Metadata.Labels!;
        if (labels.Any(label => secret.Metadata.Labels?.GetValueOrDefault(label.Key) != label.Value))
        {
            var patch = new JsonObject
            {
                ["metadata"] = new JsonObject
                {
                    ["labels"] = new JsonObject(labels.Select(label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value))),
                },
            };
            await client.MergePatchAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, name, patch, cancellationToken);
        }

        return true;
    }

    private static bool IsSame(Secret secret, Revision own)
    {
        try
        {
            // Compare the bytes that a signature covers, because they include everything that a node applies from a revision.
            return RevisionSignatures
                .Content(RevisionSecret.Read(secret), Guid.Empty)
                .AsSpan()
                .SequenceEqual(RevisionSignatures.Content(own, Guid.Empty));
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    [LoggerMessage(4115, LogLevel.Warning, "Revision {Number} was deleted, and the copy on this node's disk is unusable: {Reason}")]
    private static partial void LogUnreadable(ILogger logger, long number, string reason);

    [LoggerMessage(4116, LogLevel.Error, "Secret revision-{Number} was removed: {Reason}. Find out who writes Secrets in cpctl-system.")]
    private static partial void LogRefused(ILogger logger, long number, string reason);
}
