using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;

namespace Cpctl.Agent.Tests.Simulated;

internal sealed class SimulatedHealth(SimulatedNode node) : IPodHealthProbe
{
    public Task<PodHealth> ProbeAsync(DesiredStaticPod pod, int slot, bool prove, int? present, CancellationToken cancellationToken) =>
        Task.FromResult(node.IsHealthy(pod.PodName) ? PodHealth.Good : PodHealth.Bad("not yet"));

    public Task<PodHealth> ProbeKubeletAsync(string? configuration, CancellationToken cancellationToken) =>
        Task.FromResult(
            node.KubeletIsDown || node.KubeletFailsWith(configuration ?? "") ? PodHealth.Bad("it does not answer") : PodHealth.Good
        );
}
