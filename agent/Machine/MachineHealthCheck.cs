using Cpctl.Agent.Execution;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Reservations;

namespace Cpctl.Agent.Machine;

/// <summary>
/// Verifies that the node works with a new machine configuration. Running pods prove little: the kubelet must start a new pod, and a new
/// connection must reach the API.
/// </summary>
/// <param name="manifests">Receives the manifest of the test pod.</param>
/// <param name="view">The agent's latest observation.</param>
/// <param name="connect">Creates a client that has no open connections.</param>
/// <param name="readRoom">Reads the node's free allocatable resources, not counting the test pod's requests.</param>
internal sealed class MachineHealthCheck(
    string nodeName,
    ManifestDirectory manifests,
    AgentStatusView view,
    Func<IKubernetesClient> connect,
    Func<CancellationToken, Task<NodeCapacity?>> readRoom,
    TimeProvider time
)
{
    public const string PodName = "cpctl-machine-proof";

    /// <summary>
    /// The minimum time for which the node must stay healthy before a new machine configuration is confirmed: two poll intervals of an idle
    /// agent.
    /// </summary>
    private static readonly TimeSpan LeastHealthy = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Outdated = TimeSpan.FromSeconds(20);

    private (long Trial, long Since)? _healthy;
    private long? _admitted;

    /// <summary>Why the node is not healthy, as a clause; null when it is.</summary>
    public string? HealthProblem() =>
        view.Age > Outdated || view.Report?.Node.Status is not { Components.Count: > 0 } status ? "the container runtime does not answer"
        : status.Components.FirstOrDefault(component => !component.Ready) is { } unready ? $"{unready.Name} is not ready: {unready.Message}"
        : null;

    /// <summary>Why the new machine configuration can't be confirmed yet, as a clause; null when it can.</summary>
    public async Task<string?> ObjectionAsync(NodeObservation node, long trial, CancellationToken cancellationToken)
    {
        var full = _admitted == trial ? null : await RoomProblemAsync(cancellationToken);
        if (full is null)
        {
            _admitted = trial;
            manifests.Write(node.Target.ProofPod(PodName, trial));
        }

        var problem = HealthProblem() ?? await ApiProblemAsync(cancellationToken) ?? full;
        var unsteady = Unsteady(problem, node, trial);
        return problem is null && !node.HasStarted(PodName, trial) ? "the kubelet does not start a new pod" : unsteady;
    }

    /// <summary>
    /// Why the agent can't confirm a machine configuration that awaits its reboot; null when it can. Pods may be unable to start until
    /// after the reboot, so the node only has to reach the API.
    /// </summary>
    public async Task<string?> ObjectionBeforeRebootAsync(NodeObservation node, long trial, CancellationToken cancellationToken) =>
        Unsteady(await ApiProblemAsync(cancellationToken), node, trial);

    public void End() => manifests.Remove(PodName);

    /// <summary>Returns the given problem, if any; else a reason to wait until the node has been healthy long enough, or null.</summary>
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

    private async Task<string?> RoomProblemAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await readRoom(cancellationToken) is { Free.Pods: < 1 }
                ? "the node has reached its limit of pods, and the kubelet would evict one for the test pod"
                : null;
        }
        catch (IOException e)
        {
            return $"it is unknown whether the node has room for the test pod: {e.Message}";
        }
    }

    private async Task<string?> ApiProblemAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Do not require a Ready Node: its network plugin may need this configuration in order to start.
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
