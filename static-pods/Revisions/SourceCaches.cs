using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Runtime;

namespace Cpctl.StaticPods.Revisions;

/// <summary>Tell when an object changes that components get files from.</summary>
/// <param name="controlPlanes">Name the objects.</param>
/// <param name="secrets">Of namespace cpctl-system; without data.</param>
/// <param name="configMaps">As <paramref name="secrets"/>.</param>
internal sealed class SourceCaches(Informer<ControlPlane> controlPlanes, Informer<Secret> secrets, Informer<ConfigMap> configMaps)
{
    public Informer<Secret> Secrets => secrets;

    public Informer<ConfigMap> ConfigMaps => configMaps;

    public bool IsUsed(IKubeObject changed)
    {
        var source =
            changed is Secret ? new FileSource { Secret = changed.Metadata.Name } : new FileSource { ConfigMap = changed.Metadata.Name };
        return controlPlanes.List().Any(one => FileSources.In(one.Spec).Contains(source));
    }
}
