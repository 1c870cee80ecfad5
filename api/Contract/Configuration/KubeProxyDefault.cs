using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Defaults spec.kubeProxy.enabled: a new cluster gets kube-proxy, and an existing one keeps what it has. An existing cluster may run a
/// kube-proxy that cpctl does not manage, or a network plugin that replaces it; a second one would do harm.
/// </summary>
public static class KubeProxyDefault
{
    public static ControlPlaneSpec OfNewCluster(ControlPlaneSpec spec) => Complete(spec, isEnabled: true);

    /// <param name="spec">The spec being applied.</param>
    /// <param name="isOwn">Whether cpctl manages the cluster's kube-proxy.</param>
    public static ControlPlaneSpec OfExistingCluster(ControlPlaneSpec spec, bool isOwn) => Complete(spec, isOwn);

    private static ControlPlaneSpec Complete(ControlPlaneSpec spec, bool isEnabled) =>
        spec with
        {
            KubeProxy = spec.KubeProxy with { Enabled = spec.KubeProxy.Enabled ?? isEnabled },
        };
}
