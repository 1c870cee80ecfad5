using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.StaticPods.ExtraFiles;

/// <summary>Observes the Secrets and ConfigMaps from which components get files.</summary>
/// <param name="controlPlanes">Supplies the spec that names the objects.</param>
/// <param name="secrets">The Secrets of cpctl-system, without their data.</param>
/// <param name="configMaps">The ConfigMaps of cpctl-system, without their data.</param>
public sealed class FileSourceCaches(Informer<ControlPlane> controlPlanes, Informer<Secret> secrets, Informer<ConfigMap> configMaps)
{
    public Informer<Secret> Secrets => secrets;

    public Informer<ConfigMap> ConfigMaps => configMaps;

    public bool IsUsed(IKubeObject changed)
    {
        var source =
            changed is Secret
                ? new ExtraFilesSource { Secret = changed.Metadata.Name }
                : new ExtraFilesSource { ConfigMap = changed.Metadata.Name };
        return controlPlanes.List().Any(one => FileSourceReader.In(one.Spec).Contains(source));
    }
}
