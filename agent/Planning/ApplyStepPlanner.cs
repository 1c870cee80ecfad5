using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Decides the next step that brings a node to its target revision. Property tests check four invariants. The API server behind port 6443
/// is removed only if a verified one has replaced it, the node leaves while others serve, or its etcd member is gone. Only one pod uses
/// etcd's data directory, and at most one more waits for it. Unchanged pods are not touched. The plan converges after an interruption at
/// any step.
/// </summary>
internal static class ApplyStepPlanner
{
    public static ApplyStep Next(NodeObservation node)
    {
        if (node.IsShuttingDown)
            return ShutdownSteps.Next(node);

        // A stray copy of a manifest runs a second, conflicting instance of the component, so remove it before anything else.
        if (node.Strays.FirstOrDefault(stray => stray.Component is not null) is { } copy)
            return new ApplyStep.ArchiveManifest(copy);

        if (node.IsLeaving)
            return EtcdFailoverSteps.CloseWhenDone(node) ?? NodeLeaveSteps.Next(node);

        var step = EtcdFailoverSteps.CloseWhenDone(node)
            ?? Preparing(node)
            ?? EtcdTemporaryQuotaSteps.Next(node)
            ?? ComponentStartSteps.Next(node)
            ?? StaleMountSteps.Next(node)
            ?? Applying(node)
            ?? Finishing(node);
        step = StepPreconditions.Obstacle(step, node) ?? step;
        return step is not ApplyStep.Wait wait ? GivingUp(step, node) ?? step
            : FallBackReason(wait, node) is { } reason ? new ApplyStep.FallBack(node.Target.Number, wait.Component, reason)
            : BackOffResetSteps.End(wait, node) ?? step;
    }

    /// <summary>
    /// Returns the step that reverts an uncommitted revision if its next step has failed for the whole of spec.rollout.verifyTimeout.
    /// </summary>
    private static ApplyStep.FallBack? GivingUp(ApplyStep step, NodeObservation node) =>
        node is { LastGood: not null, IsCommitted: false, FailingStep: { } failing }
        && failing.Text == step.Text
        && failing.Duration >= node.Settings.VerifyTimeout
            ? new(node.Target.Number, null, $"the step \"{step.Text}\" failed for {failing.Duration.TotalSeconds:0} s: {failing.Error}")
            : null;

    private static ApplyStep? Preparing(NodeObservation node)
    {
        if (!node.IsPrepared)
            return new ApplyStep.Prepare();

        if (node.MissingImages.Order(StringComparer.Ordinal).FirstOrDefault() is not { } image)
            return null;

        // Pull images before changing anything, so that an unavailable image never stops a running pod.
        if (WaitTimerKeys.IsOver(node, WaitTimerKeys.Image(image)))
        {
            return new ApplyStep.FallBack(
                node.Target.Number,
                null,
                $"{Lacks(node, image)}: {node.ImageProblem?.Reason ?? "no reason is known"}"
            )
            {
                MissingImage = image,
            };
        }

        return Pulling(node, image, null);
    }

    /// <summary>Pulls an image, or waits until a failed pull may be retried.</summary>
    internal static ApplyStep Pulling(NodeObservation node, string image, string? component) =>
        node.IsPullBackingOff && node.ImageProblem is { } problem && problem.Image == image
            ? new ApplyStep.Wait(
                problem.IsRateLimited ? WaitTimerKeys.Others : WaitTimerKeys.Image(image),
                $"{Lacks(node, image)}: {problem.Reason}",
                component
            )
            : new ApplyStep.PullImage(image);

    private static string Lacks(NodeObservation node, string image) =>
        image == node.Target.KubeletBinary?.Image ? $"the kubelet can't be taken out of image {image}" : $"image {image} can't be pulled";

    /// <summary>
    /// The next step that updates a component to the target revision. Each must be healthy before the next is changed. Controller manager
    /// and scheduler change together, because they are independent and other nodes run both.
    /// </summary>
    private static ApplyStep? Applying(NodeObservation node) =>
        KubeletSteps.Next(node)
        ?? EtcdSteps.Next(node)
        ?? ApiServerSteps.Next(node)
        ?? PodReplacementSteps.Next(node, [ComponentNames.ControllerManager, ComponentNames.Scheduler])
        ?? PodReplacementSteps.Next(node, ComponentNames.Operator)
        ?? AgentUpgradeSteps.Next(node);

    private static ApplyStep Finishing(NodeObservation node)
    {
        if (!node.IsCommitted)
        {
            // A node's first revision has no earlier one to fall back to, so it is committed as soon as everything is healthy.
            return node.LastGood is null || WaitTimerKeys.For(node, WaitTimerKeys.Settled) >= node.Settings.MinReady
                ? new ApplyStep.Commit(node.Target.Number)
                : new ApplyStep.Wait(
                    WaitTimerKeys.Settled,
                    $"everything is healthy, and must stay so for {node.Settings.MinReady.TotalSeconds:0} s"
                );
        }

        return TidyingUp(node) ?? KmsConfigCleanupSteps.Next(node) ?? RestartSteps.Next(node) ?? new ApplyStep.Idle();
    }

    /// <summary>Removes the temporary etcd's pod and files, if bootstrap was killed after that member had left the cluster.</summary>
    private static ApplyStep? TidyingUp(NodeObservation node)
    {
        if (node is not { HasBootstrapLeftovers: true, Etcd.BootstrapMemberIsGone: true })
            return null;

        return node.Manifest(ManifestFile.BootstrapEtcd) is not null ? new ApplyStep.ForgetBootstrapEtcd()
            : node.IsAlive(ManifestFile.BootstrapEtcd) ? WaitTimerKeys.ForOthers("the temporary etcd has not stopped yet")
            : node.HasBootstrapData ? new ApplyStep.ArchiveBootstrapData()
            : new ApplyStep.ForgetBootstrapEtcd();
    }

    /// <summary>
    /// Returns why the revision must be rolled back: a component timed out or is crash-looping. Null if neither happened, or if there is no
    /// good revision to return to.
    /// </summary>
    private static string? FallBackReason(ApplyStep.Wait wait, NodeObservation node) =>
        node is not { LastGood: not null, IsCommitted: false } || !WaitTimerKeys.CanFail(wait.Key) ? null
        : WaitTimerKeys.IsOver(node, wait.Key)
            ? $"{wait.Component} was not ready after {node.Settings.VerifyTimeout.TotalSeconds:0} s: {wait.Reason}"
        : EndsOf(wait, node) is { } ends && CrashLoopDetector.Of(ends) is { } loop
            ? $"{wait.Component} does not become ready, {loop}: {wait.Reason}"
        : null;

    private static IReadOnlyList<ContainerTermination>? EndsOf(ApplyStep.Wait wait, NodeObservation node) =>
        wait.Component is { } component && node.Target.Pod(component) is { } pod ? node.Ends.GetValueOrDefault(pod.PodName) : null;
}
