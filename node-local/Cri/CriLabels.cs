namespace Cpctl.NodeLocal.Cri;

/// <summary>Labels that the kubelet puts on every container.</summary>
public static class CriLabels
{
    public const string PodName = "io.kubernetes.pod.name";
    public const string PodNamespace = "io.kubernetes.pod.namespace";
    public const string ContainerName = "io.kubernetes.container.name";
}
