using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Validation;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>
/// Collects the problems and warnings of an upgrade. It uses <see cref="SpecRules"/>, so it rejects the same versions as
/// the operator.
/// </summary>
public static class UpgradeFindings
{
    /// <summary>Names the check that nodes can run the next minor version's kubelet. A failure blocks only automatic updates.</summary>
    public const string NextKubelet = "next-kubelet";

    public static IEnumerable<Finding> Of(UpgradePlanInputs facts, IReadOnlyList<ImagePresence> images)
    {
        NodeKubeletInfo[] kubelets =
        [
            .. facts
                .Nodes.Where(node => node.Kubelet is not null)
                .Select(node => new NodeKubeletInfo(node.Name, node.Kubelet!) { Pool = node.Pool, PoolSettings = node.PoolSettings }),
        ];
        IReadOnlyList<ConfigProblem> problems = [.. SpecRules.Check(facts.Wanted, facts.Running, kubelets), .. facts.WantedFiles.Problems];
        List<Finding> findings =
        [
            .. problems.Select(problem => About(problem, Severity.Error)),
            .. ControlPlaneRules.Notes(facts.Wanted).Select(note => About(note, Severity.Warning)),
        ];
        if (UpgradeBaseline.Of(facts.Running, facts.Wanted) is { } before && problems.Count == 0)
        {
            findings.AddRange(EtcdUpgradeFindings.Of(facts, before));
            findings.AddRange(Kubernetes(facts, before));
            if (NewReleaseWarnings.Of(facts.Wanted.Version) is { } unknown)
                findings.Add(new(Severity.Warning, ComponentNames.ApiServer, unknown, NewReleaseWarnings.Remedy));
        }

        // Skip the version-dependent checks if the version can't be parsed; spec validation has already reported that.
        if (ReleaseVersion.TryParse(facts.Wanted.Version) is { } server)
        {
            findings.AddRange(
                facts
                    .Nodes.GroupBy(node => (node.Kubelet, Follows: KubeletVersionPredictor.Next(node, facts.Wanted) is not null))
                    .SelectMany(nodes =>
                        Kubelets(nodes.Key.Kubelet, nodes.Key.Follows, string.Join(", ", nodes.Select(node => node.Name)), server)
                    )
            );
            findings.AddRange(KubeletHostRequirementsChecker.Unmet(facts, server));
        }
        findings.AddRange(facts.ApiUses.Where(use => use.IsUsed).Select(Api));
        if (findings.TrueForAll(finding => !finding.IsError))
        {
            findings.AddRange(
                images
                    .Where(image => image.Present == false)
                    .GroupBy(image => image.Image, StringComparer.Ordinal)
                    .Select(image => Missing(image, facts.Wanted))
            );
        }

        if (facts.NotUpgradeable is { } reason)
        {
            findings.Add(
                new(
                    Severity.Warning,
                    "cluster",
                    $"the cluster is not ready for an upgrade: {reason}",
                    "Wait until `cpctl status` shows Upgradeable as True."
                )
            );
        }

        return findings;
    }

    private static Finding About(ConfigProblem problem, Severity severity) =>
        new(severity, problem.Path, $"{problem.What}; {problem.Why}", problem.Remedy);

    private static IEnumerable<Finding> Kubernetes(UpgradePlanInputs facts, ControlPlaneSpec before)
    {
        var (from, to) = (ReleaseVersion.Parse(before.Version), ReleaseVersion.Parse(facts.Wanted.Version));
        if (to > from && facts.Wanted.Upgrade is { Rehearse: true } && before.BinaryVersion != facts.Wanted.Version)
        {
            yield return new(
                Severity.Notice,
                ComponentNames.ApiServer,
                $"v{to} is rehearsed on a copy of the data first; if that finds harm, the upgrade waits for `cpctl upgrade approve`",
                Remedy: ""
            );
        }

        if (TrialRule.IsDue(facts.Wanted, before))
        {
            yield return new(
                Severity.Notice,
                ComponentNames.ApiServer,
                $"v{to} runs on trial and emulates v1.{from.Minor}; kubelets, kube-proxy and etcd's minor version follow after the commit",
                $"End the trial with `cpctl upgrade commit`, or return to {before.Version} with `cpctl upgrade undo`."
            );
        }
        else if (to < from)
        {
            yield return new(
                Severity.Warning,
                ComponentNames.ApiServer,
                $"downgrade from v{from} to v{to}: within a minor version stored objects stay readable, but fixed defects return",
                Remedy: ""
            );
        }
        else if (to.Minor > from.Minor)
        {
            yield return new(
                Severity.Notice,
                ComponentNames.ApiServer,
                $"once the last node runs v{to}, you can't return to v1.{from.Minor}; "
                    + $"until then, set spec.version to {before.Version} again to return",
                "Read the release notes: settings in extraArgs and featureGates may have been removed."
            );
        }
    }

    private static IEnumerable<Finding> Kubelets(string? version, bool follows, string nodes, ReleaseVersion server)
    {
        if (version is null)
        {
            yield return new(
                Severity.Warning,
                nodes,
                "the kubelet's version is not known",
                "Check that the node is registered, or check its kubelet yourself."
            );
            yield break;
        }

        if (ReleaseVersion.TryParse(version) is not { } kubelet)
        {
            yield return new(
                Severity.Warning,
                nodes,
                $"the kubelet's version is \"{version}\", which is not a release",
                "Check yourself that it is supported."
            );
            yield break;
        }

        if (KubeletSkew.TooNew(kubelet, server) is { } problem)
        {
            yield return new(Severity.Error, nodes, problem, "Choose a version that is not older than the kubelets.");
        }
        else if (!follows && kubelet.Minor < server.Minor && KubeletSkew.TooOld(kubelet, server) is null)
        {
            yield return new(
                Severity.Notice,
                nodes,
                $"the kubelet stays at v{kubelet}: cpctl does not upgrade the kubelet package",
                $"Upgrade it to v1.{server.Minor} after the control plane, or set spec.kubelet.source to have cpctl do it. "
                    + "`cpctl apply` upgrades the kubelets that it has installed."
            );
        }
    }

    public static Finding Api(RemovedApiUsage use) =>
        new(
            Severity.Warning,
            $"{use.Api.ApiVersion} {use.Api.Resource}",
            $"v1.{use.Api.RemovedIn} no longer serves it; {use.How()}",
            use.Api.Instead is { } instead
                ? $"Change manifests and clients to {instead} first. Stored objects stay."
                : "There is no replacement: remove the objects and whatever creates them."
        );

    private static Finding Missing(IGrouping<string, ImagePresence> image, ControlPlaneSpec wanted) =>
        new(
            Severity.Notice,
            image.Key,
            $"is not on {string.Join(", ", image.Select(presence => presence.Node))} yet: "
                + (
                    image.Key == Images.KubeProxy(wanted, wanted.Version)
                        ? "kubelets pull it after the upgrade of the API servers; until then, Services keep their last endpoints"
                    : image.Key == Images.CoreDns(wanted, wanted.Version)
                        ? "kubelets pull it for new DNS pods; the old ones answer until these are ready"
                    : "each node pulls it before it stops anything, and stays unchanged if the pull fails"
                ),
            Remedy: ""
        );
}
