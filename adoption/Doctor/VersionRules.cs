using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.StaticPods.Upgrades;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Adoption.Doctor;

/// <summary>Judges the skew between components and kubelets, and the use of APIs that later releases remove. Pure.</summary>
internal static class VersionRules
{
    private const string Check = DoctorChecks.VersionSkew;

    public static IEnumerable<DoctorFinding> Of(DoctorFacts facts) =>
        [
            .. facts.Api.Pods.Judge(Check, pods => Components(pods, facts)),
            .. facts.Api.Nodes.Judge(Check, nodes => Kubelets(nodes, facts)),
            .. facts.Api.RemovedApis.Judge(DoctorChecks.RemovedApis, uses => uses.Select(use => Removed(use, facts.Api.Version.Value!))),
        ];

    private static IEnumerable<DoctorFinding> Components(IReadOnlyList<ComponentPod> pods, DoctorFacts facts)
    {
        foreach (var pod in pods.Where(pod => pod.Component != ComponentNames.Etcd && ImageTag.Version(pod.Image) is null))
            yield return DoctorFinding.Unchecked(Check, $"the image {pod.Image} names no version");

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
                versions[^1].Key.Minor - versions[0].Key.Minor > 1 ? Severity.Critical : Severity.Warning,
                Check,
                "versions differ: "
                    + string.Join("; ", versions.Select(one => $"{one.Key} in {FewNames.Of(one.Select(part => part.Place))}")),
                facts.Remedy(
                    "Finish the upgrade: run `kubeadm upgrade node` on the nodes with the older version.",
                    "`cpctl rollout status` shows whether the upgrade is under way, paused or has failed."
                )
            );
        }
    }

    private static IEnumerable<DoctorFinding> Kubelets(IReadOnlyList<KubeNode> nodes, DoctorFacts facts)
    {
        ReleaseVersion[] servers =
        [
            .. (facts.Api.Pods.Value ?? [])
                .Where(pod => pod.Component == ComponentNames.ApiServer)
                .Select(pod => ImageTag.Version(pod.Image))
                .Append(facts.Api.Version.Value)
                .OfType<ReleaseVersion>()
                .Order(),
        ];
        foreach (var same in nodes.GroupBy(node => ReleaseVersion.TryParse(node.Status?.NodeInfo?.KubeletVersion)))
        {
            var names = FewNames.Of(same.Select(node => node.Metadata.Name));
            if (same.Key is not { } kubelet)
            {
                yield return DoctorFinding.Unchecked(Check, $"no version is known of the kubelet on {names}");
            }
            else if ((KubeletSkew.TooNew(kubelet, servers[0]) ?? KubeletSkew.TooOld(kubelet, servers[^1])) is { } problem)
            {
                yield return new(
                    Severity.Warning,
                    Check,
                    $"{names}: {problem}",
                    facts.Remedy(
                        $"Drain the node, install a kubelet of v1.{servers[0].Minor}, and run `kubeadm upgrade node`.",
                        $"Install a kubelet of v1.{servers[0].Minor}, or set spec.kubelet.source to have cpctl do it."
                    )
                );
            }
        }
    }

    private static DoctorFinding Removed(ApiUse use, ReleaseVersion server)
    {
        var finding = UpgradeFindings.Api(use);
        return new(
            use.Api.RemovedIn <= server.Minor + 1 ? Severity.Warning : Severity.Notice,
            DoctorChecks.RemovedApis,
            $"{finding.About}: {finding.Text}",
            RemovedApiTable.All.Contains(use.Api)
                ? finding.Remedy!
                : "Change its clients to a newer version of the API first. The audit log marks their requests with k8s.io/deprecated."
        );
    }
}
