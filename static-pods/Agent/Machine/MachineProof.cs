using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.StaticPods.Agent.Execution;
using Cpctl.StaticPods.Agent.LocalApi;
using Cpctl.StaticPods.Agent.Planning;

namespace Cpctl.StaticPods.Agent.Machine;

/// <summary>
/// Whether the node works with a new configuration of its machine. What runs already proves little: the kubelet must start a new pod, and a
/// new connection must reach the API.
/// </summary>
/// <param name="nodeName">This node.</param>
/// <param name="manifests">Where the pod goes.</param>
/// <param name="view">What the agent saw last.</param>
/// <param name="connect">Makes a client without connections.</param>
/// <param name="time">Clock.</param>
internal sealed class MachineProof(
    string nodeName,
    ManifestDirectory manifests,
    LocalView view,
    Func<IKubernetesClient> connect,
    TimeProvider time
)
{
    public const string PodName = "cpctl-machine-proof";

    /// <summary>Two looks of an agent that has nothing to do.</summary>
    private static readonly TimeSpan LeastHealthy = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Outdated = TimeSpan.FromSeconds(20);

    private (long Trial, long Since)? _healthy;

    /// <summary>Why the node is not healthy, as a clause; null when it is.</summary>
    public string? HealthProblem() =>
        view.Age > Outdated || view.Report?.Node.Status is not { Components.Count: > 0 } status ? "the container runtime does not answer"
        : status.Components.FirstOrDefault(component => !component.Ready) is { } unready ? $"{unready.Name} is not ready: {unready.Message}"
        : null;

    /// <summary>Why the trial can't be confirmed yet, as a clause; null when it can.</summary>
    public async Task<string?> ObjectionAsync(NodeObservation node, long trial, CancellationToken cancellationToken)
    {
        manifests.Write(node.Target.ProofPod(PodName, trial));
        var problem = HealthProblem() ?? await ApiProblemAsync(cancellationToken);
        var unsteady = Unsteady(problem, node, trial);
        return problem is null && !node.HasStarted(PodName, trial) ? "the kubelet does not start a new pod" : unsteady;
    }

    /// <summary>The same before a reboot, which pods may need to start: the node must only stay within the operator's reach.</summary>
    public async Task<string?> ObjectionBeforeRebootAsync(NodeObservation node, long trial, CancellationToken cancellationToken) =>
        Unsteady(await ApiProblemAsync(cancellationToken), node, trial);

    public void End() => manifests.Remove(PodName);

    /// <returns>The problem, or that there has been none for too short a time; else null.</returns>
    private string? Unsteady(string? problem, NodeObservation node, long trial)
    {
        if (problem is not null)
        {
            _healthy = null;
            return problem;
        }

        if (_healthy?.Trial != trial)
            _healthy = (trial, time.GetTimestamp());
        var healthyFor = time.GetElapsedTime(_healthy.Value.Since);
        return healthyFor < LeastHealthy || healthyFor < node.Settings.MinReady ? "the node has not stayed healthy for long enough" : null;
    }

    private async Task<string?> ApiProblemAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Not whether the Node is Ready: it may lack a network plugin, which needs this very configuration.
            var client = connect();
            using var connection = client as IDisposable;
            await client.TryGetAsync(ResourceTypes.Nodes, null, nodeName, cancellationToken);
            return null;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            return $"the node does not reach the API: {e.Message}";
        }
    }
}
