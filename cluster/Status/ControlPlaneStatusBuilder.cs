using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Status;

/// <summary>Computes ControlPlane.status, except the etcd section, which the membership controller writes.</summary>
internal static class ControlPlaneStatusBuilder
{
    public static ControlPlaneStatus Build(StatusInputs inputs)
    {
        var generation = inputs.ControlPlane.Metadata.Generation;
        var previous = inputs.ControlPlane.Status;
        var isProven = IsProven(inputs);
        var spec = SpecValidRule.Decide(inputs);
        var degraded = DegradedConditionRule.Decide(inputs);
        var progressing = ProgressingConditionRule.Decide(inputs);
        var available = AvailableConditionRule.Decide(inputs);
        var rollouts = inputs.Waves ?? previous?.Rollouts;
        ConditionResult[] verdicts =
        [
            available,
            progressing,
            degraded,
            UpgradeableConditionRule.Decide(inputs.ControlPlane.Spec.Version, spec, degraded, progressing),
            EtcdConsistentRule.Decide(inputs),
            .. inputs.Rules.Select(rule => rule.Decide(inputs.ControlPlane, inputs.Now)).OfType<ConditionResult>(),
            RolloutsCompleteRule.Decide(rollouts, generation, RehearsalHold.IsReason(progressing.Reason)),
            spec,
            .. ReadyConditionRule.Decide(available, spec, progressing),
        ];
        return new ControlPlaneStatus
        {
            Conditions =
            [
                .. verdicts.Select(verdict =>
                    verdict.After(previous?.Conditions.FirstOrDefault(condition => condition.Type == verdict.Type), generation, inputs.Now)
                ),
            ],
            Notices =
            [
                .. inputs
                    .Rules.SelectMany(rule => rule.Notices(inputs.ControlPlane, inputs.Now))
                    .Concat(RepeatedFailureRules.Notices(inputs))
                    .Select(notice => new ControlPlaneNotice { Reason = notice.Reason, Message = notice.Message }),
            ],

            // The generation counts as observed only once the newest revision matches the spec.
            ObservedGeneration = inputs.RevisionMismatch is null ? generation : previous?.ObservedGeneration,
            ProvenGeneration = isProven ? generation : previous?.ProvenGeneration,
            ProvenKubelet = isProven ? PoolKubelet.Write(inputs.ControlPlane.Spec.Kubelet) ?? "{}" : previous?.ProvenKubelet,
            LatestRevision = inputs.Latest,
            Rollouts = rollouts,
            Version = Version(inputs) ?? previous?.Version,
            CpctlImage = isProven ? inputs.CpctlImage : previous?.CpctlImage ?? inputs.CpctlImage,
            Endpoint = inputs.Endpoint ?? previous?.Endpoint,
            Nodes =
            [
                .. inputs.Rollout.Select(node => new NodeRevisionStatus
                {
                    Name = node.Name,
                    CurrentRevision = node.Current,
                    TargetRevision = node.Target,
                    Ready = node.Ready && node.IsObserved,
                }),
            ],
            PooledNodes = [.. PooledNodes(previous, inputs.Nodes)],
            SoonestCertificateExpiry = SoonestExpiry(inputs),
        };
    }

    /// <summary>
    /// Whether the spec has worked on the control plane, so that workers may apply it. Workers do not validate the spec, so it must not
    /// reach them if it is invalid, is not yet rendered into a revision, or has failed on a node.
    /// </summary>
    private static bool IsProven(StatusInputs inputs) =>
        inputs is { RevisionMismatch: null, Problems.Count: 0, Latest: { } latest }
        && inputs.Rollout.Any(node => node.LastGood == latest)
        && inputs.Rollout.All(node => node.Failed != latest)
        && inputs.LatestStop is null;

    /// <summary>
    /// Lists the NodePool of each control-plane node that has one. If an etcd member's ControlPlaneNode was deleted, its pool is carried
    /// over from the previous status.
    /// </summary>
    internal static IEnumerable<NodePoolMembership> PooledNodes(ControlPlaneStatus? previous, IReadOnlyList<ControlPlaneNode> nodes) =>
        (previous?.PooledNodes ?? [])
            .Where(known => nodes.All(node => node.Metadata.Name != known.Name))
            .Where(known => previous?.Etcd?.Members.Any(member => member.Name == known.Name) == true)
            .Concat(
                nodes
                    .Where(node => node.Spec.Pool is not null)
                    .Select(node => new NodePoolMembership { Name = node.Metadata.Name!, Pool = node.Spec.Pool! })
            )
            .OrderBy(node => node.Name, StringComparer.Ordinal);

    /// <summary>The lowest Kubernetes version that any node runs.</summary>
    private static string? Version(StatusInputs inputs) =>
        inputs.Rollout.Select(node => node.Current).OfType<long>().Select(inputs.VersionOf).OfType<string>().MinBy(ReleaseVersion.Parse);

    private static DateTimeOffset? SoonestExpiry(StatusInputs inputs) =>
        inputs.Nodes.SelectMany(node => node.Status?.Certificates ?? []).Select(certificate => (DateTimeOffset?)certificate.NotAfter).Min();
}
