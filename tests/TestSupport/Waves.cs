using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;

namespace Cpctl.TestSupport;

/// <summary>Builds the API objects from which rollouts to workers are planned.</summary>
internal static class Waves
{
    public const string Version = "v1.30.2";

    public static DateTimeOffset Now { get; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static Condition SpecValid(long? generation, string status = ConditionStatus.True) =>
        new()
        {
            Type = ConditionTypes.SpecValid,
            Status = status,
            ObservedGeneration = generation,
        };

    /// <param name="state">proven, paused, refused, unchecked or unproven.</param>
    public static ControlPlane Cluster(string state = "proven")
    {
        var spec = TestSpecs.Spec(Version) with { Images = new() { Cpctl = "cpctl:2" } };
        spec.Rollout.Paused = state == "paused";
        return new()
        {
            Metadata = new() { Name = ControlPlane.OnlyName, Generation = 5 },
            Spec = spec,
            Status = new()
            {
                Conditions = [SpecValid(state == "unchecked" ? 4 : 5, state == "refused" ? ConditionStatus.False : ConditionStatus.True)],
                ProvenGeneration = state == "unproven" ? 4 : 5,
                Version = Version,
                LatestRevision = 2,
            },
        };
    }

    public static ControlPlane Retried(int minutesAgo)
    {
        var (cluster, time) = (Cluster(), CompactTime.Milliseconds(Now.AddMinutes(-minutesAgo)));
        cluster.Metadata.Annotations = new Dictionary<string, string> { [BatchRolloutSummary.RetryAnnotation] = time };
        return cluster;
    }

    public static KubeNode Node(string name, string kubelet = Version, string ready = ConditionStatus.True) =>
        new()
        {
            Metadata = new() { Name = name },
            Status = new()
            {
                NodeInfo = new() { KubeletVersion = kubelet },
                Conditions = [new() { Type = "Ready", Status = ready }],
            },
        };

    /// <summary>The node with a heartbeat and an observation of this moment.</summary>
    public static ControlPlaneNode Observed(ControlPlaneNode node) =>
        node with
        {
            Status = node.Status! with
            {
                LastHeartbeat = Now,
                Diagnostics = new() { ReportedAt = Now, ObservedAt = Now },
            },
        };

    public static ControlPlaneNode Worker(string name, string? pool = null) =>
        new()
        {
            Metadata = new() { Name = name },
            Spec = new() { Role = NodeRoles.Worker, Pool = pool },
            Status = new() { LastHeartbeat = Now, Phase = AgentPhases.Ready },
        };
}
