using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>
/// No step to a minor version that some kubelet is too old for: its pods would go on, and what the kubelet asks of the API server would
/// fail in ways that nobody has tested. Only the step is held up: a cluster that runs with such a kubelet already can change everything
/// else.
/// </summary>
internal static class KubeletRule
{
    /// <summary>An image that is named in full may be left behind by spec.version.</summary>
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

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec, ControlPlaneSpec? before, IReadOnlyList<NodeKubelet> kubelets)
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
                var nodes = FewNames.Of(same.Select(node => node.Node).Order(StringComparer.Ordinal));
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
