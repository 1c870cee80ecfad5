using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Cluster.KubeProxy;

/// <summary>
/// Chooses kube-proxy's version. kube-proxy is upgraded last, so that its minor version exceeds neither an API server's (Kubernetes'
/// Version Skew Policy) nor a kubelet's (cpctl's stricter rule). It may lag behind the API servers as far as a kubelet may.
/// </summary>
internal static class KubeProxyVersion
{
    /// <param name="wanted">spec.version.</param>
    /// <param name="facts">The observed state of the cluster.</param>
    /// <returns>A version such as v1.20.2; null while the API servers' versions are unknown.</returns>
    public static string? Choose(string wanted, KubeProxyRenderInputs facts)
    {
        ReleaseVersion[] servers = [.. facts.ApiServers.Select(ReleaseVersion.Parse).Order()];
        if (servers.Length == 0)
            return null;

        ReleaseVersion[] kubelets = [.. facts.Kubelets.Select(ReleaseVersion.TryParse).OfType<ReleaseVersion>()];
        var next = ReleaseVersion.Parse(wanted);
        if (Array.TrueForAll(servers, server => server == next) && !Array.Exists(kubelets, next.IsNewerMinorThan))
            return wanted;

        // While API servers or kubelets are still being upgraded, keep kube-proxy's running version if its skew is supported.
        return
            ReleaseVersion.TryParse(facts.Running) is { } running
            && !running.IsNewerMinorThan(servers[0])
            && KubeletSkew.TooOld(running, servers[^1]) is null
            ? facts.Running
            : $"v{servers.Concat(kubelets).Min()}";
    }
}
