using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubeProxy;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Bootstrap.NodeImages;

/// <summary>
/// Reads a running cluster's ControlPlane, so that its images can be listed. If spec.kubeProxy.enabled is unset, the result sets it
/// according to whether cpctl deployed the cluster's kube-proxy.
/// </summary>
public static class LiveClusterConfigReader
{
    public static async Task<ControlPlane> ReadAsync(IKubernetesClient api, CancellationToken cancellationToken)
    {
        var running = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        var kubeProxy = await ObservedKubeProxy.ReadAsync(api, cancellationToken);
        return running with { Spec = KubeProxyEnabledDefault.OfExistingCluster(running.Spec, kubeProxy.IsOwn) };
    }
}
