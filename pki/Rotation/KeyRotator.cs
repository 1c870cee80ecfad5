using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Pki.Rotation;

/// <summary>Advances a key rotation when every node is ready: publishes the CAs and keys of the next step and reports that step.</summary>
/// <param name="allHooks">The extra hooks of each key, by <see cref="RotationName"/>.</param>
internal sealed partial class KeyRotator(
    IReadOnlyDictionary<string, IRotationHooks> allHooks,
    RotationObserver observer,
    NextClusterKeySetBuilder nextSigners,
    OperatorSignersSecret published,
    RotationReporter report,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>The poll interval during a rotation. Nodes' reports also trigger a reconcile as they arrive.</summary>
    internal static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan SlowPollInterval = TimeSpan.FromSeconds(30);

    private readonly WaitStart _trusted = new(time);
    private readonly WaitStart _moved = new(time);

    /// <param name="controlPlane">The current ControlPlane.</param>
    /// <param name="signers">The cluster's current CAs and keys.</param>
    /// <param name="secret">The Secret from which they were read.</param>
    internal async Task<ReconcileResult> ContinueAsync(
        ControlPlane controlPlane,
        KeyRotationStatus rotation,
        SignerSet signers,
        Secret secret,
        CancellationToken cancellationToken
    )
    {
        var rotated = RotationStrategies.Find(rotation.Name)
            ?? throw new InvalidDataException(
                $"the status contains a rotation of {rotation.Name}, which this version of cpctl does not know"
            );
        var context = new RotationContext(controlPlane, rotation, signers, rotated.Of(signers));
        var hooks = allHooks[rotated.Name];
        var nodes = await observer.NodesAsync(context, rotated, hooks, secret, cancellationToken);
        IReadOnlyCollection<RetiredKeyUse> remaining = [];
        if (RotationPlanner.HaveAllMoved(context.KeyRing, nodes))
        {
            context = context with { Rotation = rotation with { MovedAt = _moved.Of(signers.Generation, rotation.MovedAt) } };
            remaining = await hooks.RemainingAsync(context, cancellationToken);
        }

        var next = RotationPlanner.Next(context.KeyRing, nodes, remaining);
        if (next is RotationStep.ActivateNextKey)
        {
            var trustedAt = _trusted.Of(signers.Generation, rotation.TrustedAt);
            context = context with { Rotation = context.Rotation with { TrustedAt = trustedAt } };
            var end = trustedAt + GoDuration.Parse(controlPlane.Spec.ApiServer.ShutdownDelayDuration) + hooks.Settling.Length;
            next = RotationPlanner.Settled(next, hooks.Settling.Reason, end, time.GetUtcNow());
        }

        if (nextSigners.Objection(next, context) is { } unready)
        {
            if (next is RotationStep.NoRotationInProgress)
                return ReconcileResult.After(PollInterval);
            next = new RotationStep.Wait(unready);
        }

        var (moved, problem) = await nextSigners.DecideAsync(next, context, rotated, cancellationToken);
        if (problem is not null)
        {
            await report.RefuseAsync(context, rotated, problem, cancellationToken);
            await nextSigners.ForgetProvidedAsync(context, cancellationToken);
            return ReconcileResult.Done;
        }

        if (moved is not null)
        {
            if (!await published.ReplaceAsync(context, secret, moved, cancellationToken))
            {
                // The Secret with the keys changed because a node joined or left; requeue to decide again with the new set of nodes.
                return ReconcileResult.After(TimeSpan.FromMilliseconds(100));
            }

            context = context with { Signers = moved, KeyRing = rotated.Of(moved) };
            LogMoved(logger, rotation.Name, context.KeyRing.Phase.ToString(), moved.Generation);
        }

        // Clean up and publish even if this reconcile changed no keys: an earlier operator may have changed them and died before this step.
        await nextSigners.ForgetProvidedAsync(context, cancellationToken);
        await hooks.PublishAsync(context, cancellationToken);
        var (step, waiting) = RotationPlanner.Stage(context.KeyRing, nodes, remaining);
        if (step == RotationStepNames.Complete)
            await hooks.FinishAsync(context, cancellationToken);

        await report.WriteAsync(context, rotated, step, waiting ?? (next as RotationStep.Wait)?.Reason, cancellationToken);
        if (next is RotationStep.RewriteDataWithActiveKey)
        {
            await hooks.ReplaceAsync(
                context,
                phrase =>
                {
                    LogReplacing(logger, rotated.Name, phrase);
                    return report.ProgressAsync(phrase, cancellationToken);
                },
                cancellationToken
            );
        }

        return step == RotationStepNames.Complete ? ReconcileResult.Done : ReconcileResult.After(RequeueDelay(next, remaining));
    }

    /// <summary>
    /// Returns the delay before the rotation's next reconcile. It is longer while the rotation waits for uses of the old key, such as
    /// tokens, to expire, which may take days.
    /// </summary>
    private TimeSpan RequeueDelay(RotationStep next, IReadOnlyCollection<RetiredKeyUse> remaining) =>
        next is RotationStep.Wait
        && remaining.Min(use => use.Until) is { } until
        && until - time.GetUtcNow() is var left
        && left > PollInterval
            ? left < SlowPollInterval
                ? left
                : SlowPollInterval
            : PollInterval;

    [LoggerMessage(2200, LogLevel.Information, "Rotation of {Name}: {Phase}, generation {Generation} of the signers is published.")]
    private static partial void LogMoved(ILogger logger, string name, string phase, long generation);

    [LoggerMessage(2201, LogLevel.Information, "Rotation of {Name}: {Progress}.")]
    private static partial void LogReplacing(ILogger logger, string name, string progress);
}
