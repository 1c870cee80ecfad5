using Cpctl.Agent.Planning;
using Cpctl.Agent.State;

namespace Cpctl.Agent.Observing;

/// <summary>Probes the health of this node's components.</summary>
internal interface IPodHealthProbe
{
    /// <summary>Probes one pod. A component that does not answer is reported as unhealthy, without an exception.</summary>
    /// <param name="pod">A running pod other than etcd, which is probed separately.</param>
    /// <param name="slot">Its port, if it is an API server.</param>
    /// <param name="prove">True to also send real requests, for an API server that is about to receive traffic.</param>
    /// <param name="present">The port of the API server that serves now, whose answers are compared; null if there is none.</param>
    Task<PodHealth> ProbeAsync(DesiredStaticPod pod, int slot, bool prove, int? present, CancellationToken cancellationToken);

    /// <param name="configuration">The text of the kubelet's configuration file, which may set a non-default health port.</param>
    Task<PodHealth> ProbeKubeletAsync(string? configuration, CancellationToken cancellationToken);
}
