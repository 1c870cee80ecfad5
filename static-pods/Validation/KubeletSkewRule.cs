using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// Rejects an upgrade to a minor version for which any kubelet is too old: that kubelet's pods would keep running, but its API requests
/// could fail in untested ways. Only the upgrade is blocked; a cluster that already has such a kubelet can change everything else.
/// </summary>
internal static class KubeletSkewRule
{
    /// <summary>Rejects an explicit kubelet image that has become too old for spec.version.</summary>
    public static IEnumerable<ConfigProblem> CheckSource(ControlPlaneSpec spec) =>
        spec.Kubelet?.Source?.Image is { } image
        && ImageTag.Version(image) is { } kubelet
        && ReleaseVersion.TryParse(spec.Version) is { } server
        && KubeletSkew.TooOld(kubelet, server) is { } why
            ?
            [
                new(
                    "spec.kubelet.source.image",
                    "is a kubelet that is too old for spec.version",
                    why,
                    "Choose a newer image. Or remove it, to have kubelets follow the API servers."
                ),
            ]
            : [];

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec, ControlPlaneSpec? before, IReadOnlyList<NodeKubeletInfo> kubelets)
    {
        if (
            ReleaseVersion.TryParse(spec.Version) is not { } server
            || (before is not null && ReleaseVersion.Parse(before.Version).Minor >= server.Minor)
        )
        {
            yield break;
        }

        foreach (var same in kubelets.GroupBy(kubelet => kubelet.Version, StringComparer.Ordinal))
        {
            if (ReleaseVersion.TryParse(same.Key) is { } kubelet && KubeletSkew.TooOld(kubelet, server) is { } why)
            {
                var nodes = NameList.Of(same.Select(node => node.Node).Order(StringComparer.Ordinal));
                yield return new(
                    "spec.version",
                    $"the kubelet of {nodes} is too old for this version",
                    why,
                    "Upgrade the kubelet package there first, or delete the Node if the machine is gone."
                );
            }
        }
    }
}
