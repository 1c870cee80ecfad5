using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Versions;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// Whether a revision may be made of a spec: the general rules, those of a change, what kubelets work with, and what is known of etcd's
/// releases.
/// </summary>
public static class SpecRules
{
    private const string EtcdField = "spec.etcd.version";

    /// <summary>All problems at once; empty when a revision may be made of the spec.</summary>
    /// <param name="spec">The spec as it is now.</param>
    /// <param name="running">The settings that nodes run, newest first; empty before the first revision.</param>
    /// <param name="kubelets">Of every node, workers as well.</param>
    public static IReadOnlyList<ConfigProblem> Check(
        ControlPlaneSpec spec,
        IReadOnlyList<ControlPlaneSpec> running,
        IReadOnlyList<NodeKubelet> kubelets
    )
    {
        var before = UpgradeBaseline.Of(running, spec);
        List<ConfigProblem> problems =
        [
            .. ControlPlaneRules.Check(spec),
            .. PlaceholderRule.Check(spec),
            .. FeatureGateRule.Check(spec, kubelets),
            .. before is null ? [] : ControlPlaneRules.CheckChange(before, spec),
            // Pods hold tokens of every API server that runs, in the middle of a rollout of two kinds.
            .. running.Skip(1).SelectMany(one => ControlPlaneRules.CheckTokens(one, spec)),
        ];
        problems = [.. problems.Distinct()];
        problems.AddRange(KubeletRule.CheckSource(spec));
        problems.AddRange(KubeletRule.Check(spec, before, kubelets));
        problems.AddRange(PoolSettingsRule.Check(spec, before, kubelets));
        problems.AddRange(
            ComponentFlagRule.Check(spec).Where(removed => !problems.Exists(problem => problem.Path == removed.Path)).ToList()
        );
        return problems.Exists(problem => problem.Path == EtcdField) ? problems : [.. problems, .. EtcdFaults(spec, before)];
    }

    /// <summary>The same for the cluster that an operator sees, with what its nodes forbid.</summary>
    internal static IReadOnlyList<ConfigProblem> CheckInCluster(ControlPlaneSpec spec, ClusterCaches caches)
    {
        var nodes = caches.Nodes.List();
        var running = caches.Revisions.Running(nodes);
        IReadOnlyList<ConfigProblem> problems =
        [
            .. Check(spec, [.. running.Select(NodeSettings.Of)], NodeKubelet.Of(caches.KubeNodes.List(), nodes)),
            .. ControlPlaneRules.CheckVirtualAddress(spec, nodes.Select(node => node.Spec.Ip)),
        ];

        // The endpoint of the newest revision is in use before any node has committed it.
        return caches.Revisions.Latest() is { } latest && running.All(revision => revision.Number != latest.Number)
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
