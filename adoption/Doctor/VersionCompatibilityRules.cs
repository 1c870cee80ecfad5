using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.StaticPods.Upgrades;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Adoption.Doctor;

/// <summary>Checks the skew between components and kubelets, and the use of APIs that later releases remove. Pure.</summary>
internal static class VersionCompatibilityRules
{
    public static DoctorCheck VersionSkew { get; } =
        new("version-skew", "Mixed versions, and kubelets that are too old or too new", facts =>
            facts.Api.Pods.Judge(pods => Components(pods, facts)).Concat(facts.Api.Nodes.Judge(nodes => Kubelets(nodes, facts)))
        );

    public static DoctorCheck RemovedApis { get; } =
        new("removed-apis", "APIs that a later version removes, by managed fields and one API server's request counts", facts =>
            facts.Api.RemovedApis.Judge(uses => uses.Select(use => Removed(use, facts.Api.Version.Value!)))
        );

    private static IEnumerable<Finding> Components(IReadOnlyList<ComponentPod> pods, DoctorObservations facts)
    {
        foreach (var pod in pods.Where(pod => pod.Component != ComponentNames.Etcd && ImageTag.Version(pod.Image) is null))
            yield return DoctorCheck.Unchecked($"the image {pod.Image} names no version");

        var kubernetes = pods.Where(pod => pod.Component != ComponentNames.Etcd)
            .Select(pod => (Version: ImageTag.Version(pod.Image), Place: $"{pod.Component} on {pod.Node}"));
        var etcd = (facts.Etcd.View.Value?.Members ?? []).Select(member =>
            (Version: ReleaseVersion.TryParse(member.Status?.Version), Place: $"etcd member {member.Info.Display}")
        );
        foreach (var parts in new[] { kubernetes, etcd })
        {
            var versions = parts.Where(part => part.Version is not null).GroupBy(part => part.Version!).OrderBy(one => one.Key).ToList();
            if (versions.Count < 2)
                continue;

            // The skew policies of Kubernetes and of etcd allow one minor version while an upgrade is under way.
            yield return new(
                versions[^1].Key.Minor - versions[0].Key.Minor > 1 ? Severity.Error : Severity.Warning,
                null,
                "versions differ: "
                    + string.Join("; ", versions.Select(one => $"{one.Key} in {NameList.Of(one.Select(part => part.Place))}")),
                facts.Remedy(
                    "Finish the upgrade: run `kubeadm upgrade node` on the nodes with the older version.",
                    "`cpctl rollout status` shows whether the upgrade is under way, paused or has failed."
                )
            );
        }
    }

    private static IEnumerable<Finding> Kubelets(IReadOnlyList<KubeNode> nodes, DoctorObservations facts)
    {
        ReleaseVersion[] servers =
        [
            .. (facts.Api.Pods.Value ?? [])
                .Where(pod => pod.Component == ComponentNames.ApiServer)
                .Select(pod => ReleaseVersion.TryParse($"{pod.Flags["emulated-version"].LastOrDefault()}.0") ?? ImageTag.Version(pod.Image))
                .Append(facts.Api.Version.Value)
                .OfType<ReleaseVersion>()
                .Order(),
        ];
        foreach (var same in nodes.GroupBy(node => ReleaseVersion.TryParse(node.Status?.NodeInfo?.KubeletVersion)))
        {
            var names = NameList.Of(same.Select(node => node.Metadata.Name));
            if (same.Key is not { } kubelet)
            {
                yield return DoctorCheck.Unchecked($"no version is known of the kubelet on {names}");
            }
            else if ((KubeletSkew.TooNew(kubelet, servers[0]) ?? KubeletSkew.TooOld(kubelet, servers[^1])) is { } problem)
            {
                yield return Finding.Warning(
                    $"{names}: {problem}",
                    facts.Remedy(
                        $"Drain the node, install a kubelet of v1.{servers[0].Minor}, and run `kubeadm upgrade node`.",
                        $"Install a kubelet of v1.{servers[0].Minor}, or set spec.kubelet.source to have cpctl do it."
                    )
                );
            }
        }
    }

    private static Finding Removed(RemovedApiUsage use, ReleaseVersion server)
    {
        var finding = UpgradeFindings.Api(use);
        return new(
            use.Api.RemovedIn <= server.Minor + 1 ? Severity.Warning : Severity.Notice,
            null,
            $"{finding.About}: {finding.What}",
            RemovedApiTable.All.Contains(use.Api)
                ? finding.Remedy
                : "Change its clients to a newer version of the API first. The audit log marks their requests with k8s.io/deprecated."
        );
    }
}
