using Cpctl.Agent.Planning;
using Cpctl.Agent.State;

namespace Cpctl.Agent.Observing;

/// <summary>Probes the health of this node's components.</summary>
internal interface IPodHealthProbe
{
    /// <summary>Probes one pod. A component that does not answer is reported as unhealthy, without an exception.</summary>
    /// <param name="pod">A running pod other than etcd, which is probed separately.</param>
    /// <param name="slot">Its port, if it is an API server.</param>
    /// <param name="prove">The API server is about to receive traffic, so it must serve real requests as well as report ready.</param>
    /// <param name="present">With <paramref name="prove"/>: the port of the API server that it replaces; null when there is none.</param>
    Task<PodHealth> ProbeAsync(DesiredStaticPod pod, int slot, bool prove, int? present, CancellationToken cancellationToken);

    /// <param name="configuration">The text of the kubelet's configuration file, which may set a non-default health port.</param>
    Task<PodHealth> ProbeKubeletAsync(string? configuration, CancellationToken cancellationToken);
}
