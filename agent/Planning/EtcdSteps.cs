using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Consistency;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Plans the steps for this node's etcd: first its membership, then its pod. A new pod starts beside the old one, and its launcher (etcd's
/// wrapper) waits for the ports and the data directory. Removing the old manifest therefore completes the switch.
/// </summary>
internal static class EtcdSteps
{
    /// <summary>How long a joining node keeps an etcd pod without a member. Its launcher would exit after five minutes.</summary>
    private static readonly TimeSpan EarlyPodLimit = TimeSpan.FromMinutes(2);

    /// <summary>A learner that has not been promoted by then may need the new pod to catch up.</summary>
    private static readonly TimeSpan PromotionTakes = TimeSpan.FromSeconds(30);

    public static ApplyStep? Next(NodeObservation node) =>
        node.Target.Pod(ComponentNames.Etcd) is { } pod
            ? Early(node, pod)
                ?? Membership(node)
                ?? (EtcdDowngradeCheck.Problem(node) is { } problem ? Staying(node, problem) : Replacing(node, pod) ?? Settling(node, pod))
            : null;

    /// <summary>
    /// Returns the step to take when the target revision's etcd version can't read this node's data. The running etcd is kept. A new
    /// revision is marked as failed. If the node is returning to an older revision instead, the other components still return to it.
    /// </summary>
    private static ApplyStep? Staying(NodeObservation node, string problem) =>
        !node.IsCommitted && node.LastGood is not null ? new ApplyStep.FallBack(node.Target.Number, ComponentNames.Etcd, problem)
        : node.Etcd.Health.IsHealthy ? EtcdFailoverSteps.Close(node)
        : WaitTimerKeys.ForOthers(
            $"etcd is not healthy ({node.Etcd.Health.Message}) and can't return to its previous version: {problem}",
            ComponentNames.Etcd
        );

    /// <summary>
    /// Writes etcd's manifest before a new node has a member. The container starts at once and its launcher waits for membership.json, so
    /// that the member starts as soon as it is added. etcd admits only one learner, so other joining nodes wait for that. Removes
    /// the manifest after <see cref="EarlyPodLimit"/>.
    /// </summary>
    private static ApplyStep? Early(NodeObservation node, DesiredStaticPod pod)
    {
        if (!node.IsFirstInstall && node.AgentUptime >= EarlyPodLimit)
            return node.Etcd.State == EtcdMemberListState.Invited ? null : RemoveEarlyPod(node);

        var isDue = node.IsFirstInstall || node.Etcd.State == EtcdMemberListState.NotListed;
        return isDue && LacksFirstPod(node) && node.Etcd is { HasIdentity: false, HasData: false }
            ? new ApplyStep.WriteManifest(pod)
            : null;
    }

    /// <summary>Removes the etcd pod that waits for a new node's member; null if there is none.</summary>
    public static ApplyStep? RemoveEarlyPod(NodeObservation node) =>
        node is { LastGood: null, Etcd: { HasIdentity: false, HasData: false } }
        && node.Target.Pod(ComponentNames.Etcd) is { } pod
        && node.IsWritten(pod)
            ? new ApplyStep.RemoveManifest(pod.PodName)
            : null;

    /// <summary>Whether a new node has yet to start its permanent etcd pod.</summary>
    public static bool LacksFirstPod(NodeObservation node) =>
        node.LastGood is null && !node.ManifestsOf(ComponentNames.Etcd).Any() && !node.HasLiveRunOf(ComponentNames.Etcd);

    /// <summary>
    /// Whether the node is going back to its last good revision, and another revision's etcd still runs. That revision has failed, or the
    /// operator has taken it back.
    /// </summary>
    public static bool IsReturning(NodeObservation node) =>
        node.IsCommitted
        && node.Target.Pod(ComponentNames.Etcd) is { } pod
        && OwnerOf(node) is { } owner
        && owner != pod.PodName
        && EtcdDowngradeCheck.Problem(node) is null;

    private static ApplyStep? Membership(NodeObservation node) => node.Etcd.HasIdentity ? WithIdentity(node) : WithoutIdentity(node);

    private static ApplyStep WithoutIdentity(NodeObservation node) =>
        node.Etcd.State switch
        {
            EtcdMemberListState.Invited when node.Etcd.HasData => Archive(node, identity: false, "it belongs to no member of this cluster"),
            EtcdMemberListState.Invited or EtcdMemberListState.Remembered => new ApplyStep.WriteMemberIdentity(),
            EtcdMemberListState.NotListed => WaitTimerKeys.ForOthers(
                node.Etcd.Pending ?? "the operator has not added this node's etcd member yet",
                ComponentNames.Etcd
            ),
            EtcdMemberListState.Unknown => WaitTimerKeys.ForOthers("no etcd member answers yet", ComponentNames.Etcd),
            _ => WaitTimerKeys.ForOthers("this node's former etcd member has not been removed from the cluster yet", ComponentNames.Etcd),
        };

    private static ApplyStep? WithIdentity(NodeObservation node)
    {
        var etcd = node.Etcd;
        switch (etcd.State)
        {
            case EtcdMemberListState.Unknown:
                // Never archive data unless a quorum answers, even if etcd or its launcher (cpctl's wrapper) has refused the data.
                return etcd.Refusal == EtcdStartRefusal.None
                    ? null
                    : WaitTimerKeys.ForOthers(
                        $"etcd refuses its data ({etcd.Refusal}), and no quorum answers that could confirm this node's membership",
                        ComponentNames.Etcd
                    );
            case EtcdMemberListState.NotListed or EtcdMemberListState.Foreign or EtcdMemberListState.Invited:
                return Archive(node, identity: true, "this node's member was removed from the cluster");
        }

        return etcd.Refusal switch
        {
            EtcdStartRefusal.InconsistentData => Inconsistent(node),
            not EtcdStartRefusal.None when etcd.HasNoMajority => WaitTimerKeys.ForOthers(
                $"etcd refuses its data ({etcd.Refusal}), and the other members differ without a majority: "
                    + "it joins again once `cpctl etcd repair` has repaired them",
                ComponentNames.Etcd
            ),
            EtcdStartRefusal.ForeignData when !etcd.HasStarted => Archive(node, identity: false, "it belongs to another member"),
            EtcdStartRefusal.ForeignData => Archive(node, identity: true, "it belongs to another member"),
            EtcdStartRefusal.DamagedData => Archive(node, identity: true, $"it is damaged, and the member joins again: {etcd.Damage}"),
            EtcdStartRefusal.LostData => Archive(node, identity: true, "the member's data is lost, and it joins again"),
            _ when etcd is { SkipsContentCheck: true, Health.IsHealthy: true } => new ApplyStep.SkipContentCheck(
                Skip: false,
                "it has started"
            ),
            _ when etcd is { HasStarted: false, IdentityIsStale: true } => new ApplyStep.WriteMemberIdentity(),
            _ when etcd is { HasStarted: false, Health.IsHealthy: true } => new ApplyStep.MarkMemberStarted(),
            _ => null,
        };
    }

    /// <summary>
    /// The step for an etcd member whose data differs from a peer's. Archives the data only if a majority of voters disagrees with it,
    /// because the differing peer may be the wrong one.
    /// </summary>
    private static ApplyStep Inconsistent(NodeObservation node) =>
        node.Etcd.Content switch
        {
            { Side: MajorityHashMatch.Minority, Reason: var reason } => Archive(
                node,
                identity: true,
                $"its content is wrong, and the member joins again: {reason}"
            ),
            { Side: MajorityHashMatch.Majority, Reason: var reason } when !node.Etcd.SkipsContentCheck => new ApplyStep.SkipContentCheck(
                Skip: true,
                reason
            ),
            { Side: MajorityHashMatch.Majority, Reason: var reason } => WaitTimerKeys.ForOthers(
                $"etcd starts again without comparing its data: {reason}; "
                    + "then run `cpctl etcd repair` on a control-plane node to replace the member that is wrong",
                ComponentNames.Etcd
            ),
            var verdict => WaitTimerKeys.ForOthers(
                "etcd found that its content differs from a peer's, and it is unknown which one is wrong: "
                    + $"{verdict?.Reason ?? "the others have not been asked yet"}; "
                    + "its data stays. `cpctl etcd repair` on a control-plane node shows what you can do. "
                    + "etcd starts here when the machine of the wrong member is shut down",
                ComponentNames.Etcd
            ),
        };

    /// <summary>
    /// The next step towards archiving etcd's data: removes the manifests, waits for the pods to stop, and only then moves the data.
    /// </summary>
    private static ApplyStep Archive(NodeObservation node, bool identity, string reason)
    {
        if (identity && WithoutMember(node) is { } stop)
            return stop;

        if (node.ManifestsOf(ComponentNames.Etcd).FirstOrDefault() is { } manifest)
            return new ApplyStep.RemoveManifest(manifest.PodName);

        return node.LiveRunsOf(ComponentNames.Etcd).FirstOrDefault() is { } run
            ? WaitTimerKeys.ForComponent(ComponentNames.Etcd, $"{run.PodName} has not stopped yet")
            : new ApplyStep.ArchiveEtcd(identity, reason);
    }

    /// <summary>
    /// Stops the API server of a node that has lost its etcd member, until the node has a new one. That server can't serve, and blocks the
    /// kubelet for 34 s per request, whereas a closed port fails at once. During a first install the server keeps running, because it uses
    /// the temporary etcd and the install depends on it.
    /// </summary>
    private static ApplyStep.RemoveManifest? WithoutMember(NodeObservation node) =>
        !node.IsFirstInstall && node.ManifestsOf(ComponentNames.ApiServer).FirstOrDefault() is { } manifest
            ? new ApplyStep.RemoveManifest(manifest.PodName)
            : null;

    private static ApplyStep? Replacing(NodeObservation node, DesiredStaticPod pod)
    {
        var owner = OwnerOf(node);
        if (node.Manifest(pod.PodName) is { } present && present.Text != pod.Manifest)
            return Guarded(node, owner, present.PodName);

        var others = node.OldManifestsOf(pod).ToList();
        if (!node.IsWritten(pod))
        {
            return others.Find(manifest => others.Count > 1 && manifest.PodName != owner) is { } waiting
                    ? new ApplyStep.RemoveManifest(waiting.PodName)
                : node.StoppingRunOf(ComponentNames.Etcd) is { } stopping
                    ? WaitTimerKeys.ForComponent(ComponentNames.Etcd, $"{stopping.PodName} has not stopped yet")
                : new ApplyStep.WriteManifest(pod);
        }

        if (others.Count == 0)
        {
            return node.StoppingRunOf(ComponentNames.Etcd) is { } old
                ? WaitTimerKeys.ForComponent(ComponentNames.Etcd, $"{old.PodName} has not stopped yet")
                : null;
        }

        return node.RunOf(pod) is null && owner is not null
            ? WaitTimerKeys.ForComponent(ComponentNames.Etcd, $"{pod.PodName} is not waiting beside {owner} yet")
            : Guarded(node, owner, (others.Find(manifest => manifest.PodName != owner) ?? others[0]).PodName);
    }

    /// <summary>
    /// Returns the next step towards removing an etcd manifest. If that pod is the serving etcd, the quorum must be able to spare it and
    /// leadership must move away first.
    /// </summary>
    private static ApplyStep Guarded(NodeObservation node, string? owner, string podName)
    {
        if (podName != owner)
            return new ApplyStep.RemoveManifest(podName);

        // The operator could promote a learner while it stops, and the new voter would be missing from the quorum.
        var running = node.Pods.First(run => run.PodName == owner && run.IsRunning);
        if (
            node is { LastGood: not null, Etcd.State: EtcdMemberListState.Learner }
            && node.ObservedAt - running.RunningSince is { Ticks: >= 0 } age
            && age < PromotionTakes
        )
        {
            return WaitTimerKeys.ForOthers("the operator has not promoted this node's learner yet", ComponentNames.Etcd);
        }

        var container = running.ContainerId;
        return BeforeStop(node) ?? new ApplyStep.RemoveManifest(podName) { DrainedContainer = node.Etcd.ServesAlone ? container : null };
    }

    /// <summary>
    /// The next step before a running etcd may stop: wait until the quorum can spare it, move leadership away, redirect the API server to
    /// another member. Null when it may stop.
    /// </summary>
    public static ApplyStep? BeforeStop(NodeObservation node) =>
        !node.Etcd.Gate.IsAllowed
            ? EtcdFailoverSteps.Close(node)
                ?? WaitTimerKeys.ForOthers($"etcd can't be restarted now: {node.Etcd.Gate.Reason}", ComponentNames.Etcd)
        : node.Etcd is { IsLeader: true, HasOtherVoters: true } ? new ApplyStep.MoveLeadership()
        : EtcdFailoverSteps.Open(node);

    /// <summary>
    /// The name of the etcd pod that holds etcd's ports and data directory. If two are running, it is the one that started first; the
    /// other waits for it to exit.
    /// </summary>
    public static string? OwnerOf(NodeObservation node) =>
        node.LiveRunsOf(ComponentNames.Etcd).Where(run => run.IsRunning).MinBy(run => run.StartOrder)?.PodName;

    private static ApplyStep.Wait? Settling(NodeObservation node, DesiredStaticPod pod)
    {
        if (node.RunOf(pod) is null)
            return WaitTimerKeys.ForComponent(ComponentNames.Etcd, $"{pod.PodName} has not started yet");

        return !node.Etcd.Health.IsHealthy
                ? WaitTimerKeys.ForComponent(ComponentNames.Etcd, $"{pod.PodName} is not healthy: {node.Etcd.Health.Message}")
            : node.Etcd.State == EtcdMemberListState.Learner
                ? WaitTimerKeys.ForOthers("the operator has not promoted this node's learner yet", ComponentNames.Etcd)
            : !node.IsFirstInstall ? null
            : node.Etcd.BootstrapMemberLeads ? WaitTimerKeys.ForOthers("the temporary etcd still leads", ComponentNames.Etcd)
            : WaitTimerKeys.ForOthers("the API server still stores in the temporary etcd", ComponentNames.Etcd);
    }
}
