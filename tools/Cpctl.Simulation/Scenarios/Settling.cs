using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Pki.Rotation;
using Cpctl.Simulation.Administration;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Simulation.Scenarios;

/// <summary>
/// When the faults have stopped, the cluster reaches its spec, and then writes only leases and heartbeats. It may stop short of the spec
/// only for an obstacle that the manual names, and the status must then give a reason.
/// </summary>
internal sealed class Settling(Truth truth, Faults faults, Administrator administrator, TrialRule trial)
{
    private const string MajorityLost = "a majority is lost for good";
    private const string OtherVersion = "runs an API server that is not";
    private const int MostRemedies = 8;
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan BetweenRemedies = TimeSpan.FromSeconds(60);

    /// <summary>Longer than the kubelet's back-off, an overdue grant and a trial.</summary>
    private static readonly TimeSpan LongestStandstill = TimeSpan.FromMinutes(20);

    /// <summary>Enough for an eviction, which rotates every key.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(90);

    /// <summary>The kinds with heartbeats. Other changes of cpctl's own show in <see cref="Progress"/>.</summary>
    private static readonly string[] Beating = ["leases", ResourceTypes.ControlPlanes.Plural, ResourceTypes.ControlPlaneNodes.Plural];

    private static readonly string[] Explaining =
    [
        ConditionTypes.Ready,
        ConditionTypes.Degraded,
        ConditionTypes.Progressing,
        ConditionTypes.DataPlaneReady,
        ConditionTypes.RolloutsComplete,
    ];

    private string _progress = "";
    private TimeSpan _progressedAt;
    private TimeSpan _quietSince;
    private string _lastWrite = "";
    private int _writesSeen;

    private ControlPlaneStatus Status => truth.ControlPlane.Status ?? new();

    private IEnumerable<Condition> Complaints =>
        Status.Conditions.Where(one =>
            Explaining.Contains(one.Type, StringComparer.Ordinal) && one.Reason is not (ConditionReasons.AsExpected or null)
        );

    private bool IsCurrent => Status.ObservedGeneration == truth.ControlPlane.Metadata.Generation && truth.IsStatusFresh;

    private bool IsLastToLeave =>
        truth.Nodes.Where(one => one.Node.Spec.Role == NodeRoles.ControlPlane).ToList() is [{ Node.Spec.DesiredRole: NodeRoles.Worker }];

    /// <summary>The nodes that work may wait for. A worker must not hold up the control plane's revisions.</summary>
    private IEnumerable<(Machine Machine, ControlPlaneNode Node)> Awaited =>
        truth.WithRole(NodeRoles.ControlPlane).All(machine => Truth.LastGoodRevision(machine) == Status.LatestRevision)
            ? truth.Nodes
            : truth.Nodes.Where(one => one.Node.Spec.Role == NodeRoles.ControlPlane);

    private bool SaysWhy =>
        IsCurrent
        && (
            Complaints.Any(one => one.Reason != ConditionReasons.Starting)
            || Status is { Gate.Waiting.Count: > 0 } or { Rotation.Waiting: not null } or { Etcd.Pending: not null }
            || (IsLastToLeave && Status.ControlPlane?.Pending is not null)
            || (
                Missing().All(one => one.Contains(OtherVersion, StringComparison.Ordinal))
                && Status.Upgrade?.Trial is { IsOpen: false, IsCommitted: false }
            )
            || truth
                .Nodes.Where(one => one.Machine.Name == truth.Grant?.Node)
                .SelectMany(one => one.Node.Status?.Components ?? [])
                .Any(one => one.Message?.Contains("can't be restarted now", StringComparison.Ordinal) == true)
        );

    /// <summary>Changes with each step of the cluster's work, but not with heartbeats.</summary>
    private string Progress =>
        string.Join(
            ' ',
            truth
                .Nodes.Select(one => $"{one.Machine}:{one.Node.Metadata.Generation}:{one.Node.Status?.CurrentRevision}")
                .Concat(Complaints.Select(one => $"{one.Type}:{one.Reason}"))
                .Append($"generation:{truth.ControlPlane.Metadata.Generation} rotation:{Status.Rotation?.Name}:{Status.Rotation?.Step}")
        );

    /// <returns>How the cluster has ended up, if it broke no rule.</returns>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        if (!faults.MajoritySurvives())
            return MajorityLost;

        await administrator.Backups.FinishAsync();

        for (var minutes = 0; minutes < 10 && truth.ControlPlane.Metadata.Uid is null; minutes++)
            await truth.World.DelayAsync(60, cancellationToken);

        await administrator.RepairAsync();
        var (began, remedied, remedies) = (truth.Now, truth.Now, 0);
        _writesSeen = truth.World.Part<ApiRequests>().Writes.Count;
        while (true)
        {
            await truth.World.DelayAsync(5, cancellationToken);
            var missing = Missing().FirstOrDefault();
            var obstacle = missing is null ? null : Obstacle();
            var isSettled = missing is null || (obstacle is not null && SaysWhy && !trial.IsCounting);
            SeeActivity(mayRepeatEvents: obstacle is not null);
            if (!isSettled)
                _quietSince = truth.Now;
            if (truth.Now - _quietSince >= Quiet)
                return obstacle ?? "the spec is reached";
            if (!faults.MajoritySurvives())
                return MajorityLost;

            if (truth.Now - _progressedAt > LongestStandstill || truth.Now - began > Limit)
            {
                var status = string.Concat(Complaints.Select(one => $"\n  {one.Type}={one.Status} {one.Reason}: {one.Message}"));
                if (isSettled)
                    truth.World.Violate("never quiet", $"the last write was {_lastWrite}{status}");
                else
                    truth.World.Violate(obstacle is null ? "spec not reached" : "no reason given", missing + status);
                return "";
            }

            if (missing is not null && remedies < MostRemedies && truth.Now - remedied >= BetweenRemedies && Remedy() is { } remedy)
            {
                truth.World.Say("administrator", await remedy());
                (remedied, remedies) = (truth.Now, remedies + 1);
            }
        }
    }

    /// <summary>Records the progress and the writes since the last call. Either ends the quiet.</summary>
    /// <param name="mayRepeatEvents">Whether work waits for an obstacle.</param>
    private void SeeActivity(bool mayRepeatEvents)
    {
        if (Progress is var now && now != _progress)
            (_progress, _progressedAt, _quietSince, _lastWrite) = (now, truth.Now, truth.Now, $"a change to {now}");

        var writes = truth.World.Part<ApiRequests>().Writes;
        foreach (var write in writes.Skip(_writesSeen).Where(one => !Beating.Contains(one.Plural, StringComparer.Ordinal)))
        {
            if (!write.User.StartsWith("system:node:", StringComparison.Ordinal) && !(mayRepeatEvents && write.Plural == "events"))
                (_quietSince, _lastWrite) = (write.At, $"{write.User}: {write.Verb} {write.Plural} {write.Name}");
        }

        _writesSeen = writes.Count;
    }

    /// <summary>Returns what still separates the cluster from its spec.</summary>
    private IEnumerable<string> Missing()
    {
        if (!IsCurrent)
            yield return "no operator keeps the status current";
        if (Complaints.FirstOrDefault(one => one.Type != ConditionTypes.DataPlaneReady) is { } complaint)
            yield return $"{complaint.Type} is {complaint.Status}";
        if (Status.Rotation is { Step: not (RotationStepNames.Complete or RotationStepNames.Refused) } rotation)
            yield return $"the rotation of {rotation.Name} is at {rotation.Step}: {rotation.Waiting}";
        if (truth.Grant is { } grant)
            yield return $"{grant.Node} holds the grant for {grant.Reason}";
        if (truth.EtcdCluster.Members.Count != truth.WithRole(NodeRoles.ControlPlane).Count())
            yield return "etcd's members are not the control-plane nodes";

        var version = truth.ControlPlane.Spec.Version.TrimStart('v');
        foreach (var (machine, node) in truth.Nodes)
        {
            var isWorker = node.Spec.Role == NodeRoles.Worker;
            if (isWorker && faults.Dead.Contains(machine))
                continue;

            if (node.Spec is not { Leave: not true, DesiredRole: null, Reboot: null })
                yield return $"{machine} is still to leave, change its role or reboot";
            if (isWorker)
            {
                if (!Truth.HasAgent(machine))
                    yield return $"{machine} has no agent";
                if (AgentLiveness.IsLate(node, truth.World.Clock.GetUtcNow()))
                    yield return $"{machine} does not report";
                continue;
            }

            if (node.Spec.Restart is { } restart && restart.Id != node.Status?.Restarted)
                yield return $"{machine} is still to restart";
            foreach (var defect in truth.Defects(machine))
                yield return defect;
            if (KeyRule.TrustsSeveralCas(machine))
                yield return $"{machine} trusts a CA that is not active";
            if (Truth.LastGoodRevision(machine) != Status.LatestRevision)
                yield return $"{machine} has not committed revision {Status.LatestRevision}";
            if (Truth.Running(machine, ComponentNames.ApiServer).Any(one => one.Container.Version != version))
                yield return $"{machine} {OtherVersion} {version}";
        }
    }

    private string? Obstacle() =>
        truth.Nodes.Any(one => IsDownWithoutCause(one.Machine, one.Node)) ? null
        : Awaited.Any(one => faults.Dead.Contains(one.Machine)) ? "a node stays dead"
        : Awaited.Any(one => one.Machine.Broken.Exists(what => Hinders(what, one.Node))) ? "a node stays broken"
        : truth.EtcdCluster.Voters.Count() == 2 ? "two voters have none to spare"
        : faults.Count > 1
        && faults.Deletions.LostWorkers.Exists(name => Status.Rotation?.Waiting?.Contains(name, StringComparison.Ordinal) == true)
            ? "a worker must join again"
        : IsLastToLeave ? "the last control-plane node can't be demoted"
        : truth.Says(ConditionTypes.SpecValid, ConditionStatus.False) ? "the spec is invalid"
        : Complaints.Any(one => one.Reason == ConditionReasons.ApprovalNeeded) ? "an upgrade needs approval"
        : Status.Upgrade?.Trial is { IsOpen: false, IsCommitted: false } undone && undone.Version == truth.ControlPlane.Spec.Version
            ? "the spec names the version of an undone trial"
        : null;

    /// <summary>An obstacle may hold work up, but must not keep down a sound node that has served and is to stay.</summary>
    private bool IsDownWithoutCause(Machine machine, ControlPlaneNode node) =>
        node is { Spec: { Role: NodeRoles.ControlPlane, Leave: not true, DesiredRole: null }, Status.Etcd.WantsToJoin: not true }
        && machine is { IsOn: true, Broken.Count: 0 }
        && Truth.LastGoodRevision(machine) is not null
        && truth.Defects(machine).Any();

    /// <summary>A promotion that can't end must be given up. A worker runs no control plane, but may be missed as a spare.</summary>
    private bool Hinders(string broken, ControlPlaneNode node) =>
        node.Spec.DesiredRole != NodeRoles.ControlPlane
        && (
            node.Spec.Role == NodeRoles.ControlPlane
            || broken[0] == '/'
            || truth.WithRole(NodeRoles.ControlPlane).Count() < truth.ControlPlane.Spec.ControlPlane?.Replicas
        );

    /// <summary>Finds what the manual tells an administrator to do, if anything: faults make good changes fail, and joins.</summary>
    private Func<Task<string>>? Remedy()
    {
        var halfJoined = truth.Nodes.FirstOrDefault(one =>
            one.Node.Spec is { Leave: not true, DesiredRole: null }
            && one.Machine.IsOn
            && Truth.LastGoodRevision(one.Machine) is null
            && !Truth.HasAgent(one.Machine)
        );
        var gone = truth.World.Machines.Find(one =>
            Status.Rotation?.Waiting?.Contains($"node remove {one}`", StringComparison.Ordinal) == true
        );
        if ((halfJoined.Machine ?? gone) is { } machine)
            return () => administrator.RemoveAsync(machine);

        var reasons = Complaints.Select(one => one.Reason).ToList();
        return reasons.Contains(ConditionReasons.RevisionFailed) || reasons.Contains(ConditionReasons.ChangeFailed)
                ? administrator.RetryRolloutAsync
            : reasons.Contains(ConditionReasons.PoolNotApplied) ? () => administrator.UpdateSystemsAsync()
            : null;
    }
}
