using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Versions;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// Validates a spec before a revision is created: general rules, rules for changes, kubelet compatibility and known etcd problems.
/// </summary>
public static class SpecRules
{
    private const string EtcdField = "spec.etcd.version";

    /// <summary>Returns all problems of a spec; empty when a revision may be made of the spec.</summary>
    /// <param name="spec">The spec as it is now.</param>
    /// <param name="running">The settings that nodes run, newest first; empty before the first revision.</param>
    /// <param name="kubelets">The kubelets of all nodes, including workers.</param>
    public static IReadOnlyList<ConfigProblem> Check(
        ControlPlaneSpec spec,
        IReadOnlyList<ControlPlaneSpec> running,
        IReadOnlyList<NodeKubeletInfo> kubelets
    )
    {
        var before = UpgradeBaseline.Of(running, spec);
        List<ConfigProblem> problems =
        [
            .. ControlPlaneRules.Check(spec),
            .. UnknownPlaceholderRule.Check(spec),
            .. FeatureGateRule.Check(spec, kubelets),
            .. TrialRule.Check(spec, before),
            .. before is null ? [] : ControlPlaneRules.CheckChange(before, spec),
            // Check the token settings against every running revision: during a rollout, pods hold tokens from old and new API servers.
            .. running.Skip(1).SelectMany(one => ControlPlaneRules.CheckTokens(one, spec)),
        ];
        problems = [.. problems.Distinct()];
        problems.AddRange(KubeletSkewRule.CheckSource(spec));
        problems.AddRange(KubeletSkewRule.Check(spec, before, kubelets));
        problems.AddRange(PoolKubeletCompatibilityRule.Check(spec, before, kubelets));
        problems.AddRange(
            ComponentFlagRule.Check(spec).Where(removed => !problems.Exists(problem => problem.Path == removed.Path)).ToList()
        );
        return problems.Exists(problem => problem.Path == EtcdField) ? problems : [.. problems, .. EtcdFaults(spec, before)];
    }

    /// <summary>Validates a spec against the operator's caches, including the constraints from the cluster's nodes.</summary>
    public static IReadOnlyList<ConfigProblem> CheckInCluster(ControlPlaneSpec spec, SpecInputCaches caches)
    {
        var nodes = caches.Nodes.List();
        var running = caches.Revisions.Running(nodes);
        var latest = caches.Revisions.Latest();
        var cluster = caches.ControlPlanes.Get(null, ControlPlane.OnlyName);
        var trial = cluster?.Status?.Upgrade?.Trial;
        var restored = cluster?.Metadata.Annotations?.GetValueOrDefault(RestoredVersion.Annotation);
        var settings = running.Select(revision => RestoredVersion.Baseline(restored, revision.Number, NodeSettings.Of(revision)));
        IReadOnlyList<ConfigProblem> problems =
        [
            .. Check(spec, [.. settings], NodeKubeletInfo.Of(caches.KubeNodes.List(), nodes)),
            .. ControlPlaneRules.CheckVirtualAddress(spec, nodes.Select(node => node.Spec.Ip)),
            .. latest is null ? [] : TrialRule.CheckInCluster(spec, trial, latest, nodes),
        ];

        // Also validate against the newest revision's API endpoint, which is in use even before any node runs that revision.
        return latest is not null && running.All(revision => revision.Number != latest.Number)
            ? [.. problems.Union(ControlPlaneRules.CheckEndpoint(NodeSettings.Of(latest), spec))]
            : problems;
    }

    private static IEnumerable<ConfigProblem> EtcdFaults(ControlPlaneSpec spec, ControlPlaneSpec? before)
    {
        if (ReleaseVersion.TryParse(spec.EtcdVersion) is not { } version)
        {
            yield return new(
                EtcdField,
                $"\"{spec.EtcdVersion}\" is not a version",
                "the flags of etcd depend on it",
                "Use a version such as 3.6.11 or 3.6.11-0."
            );
            yield break;
        }

        if (EtcdVersionTable.KnownProblems(version).FirstOrDefault(problem => problem.MustRefuse) is { } fault)
            yield return new(EtcdField, $"etcd {version} can lose data", fault.Text, "Choose another version.");

        if (ReleaseVersion.TryParse(before?.EtcdVersion) is { } from && EtcdVersionTable.StepProblem(from, version) is { } problem)
        {
            yield return new(
                EtcdField,
                $"etcd {from} can't be changed to {version}",
                problem,
                $"Upgrade in the order that the message describes, or keep etcd: set {EtcdField} to {before!.EtcdVersion}."
            );
        }
    }
}
