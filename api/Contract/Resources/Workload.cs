using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>An apps/v1 DaemonSet or Deployment, with only the fields that cpctl reads. Kind is null in the items of a list.</summary>
public sealed record Workload : IKubeObject
{
    public string? ApiVersion { get; set; } = "apps/v1";

    public string? Kind { get; set; }

    public ObjectMeta Metadata { get; set; } = new();

    public WorkloadSpec Spec { get; set; } = new();

    public WorkloadStatus Status { get; set; } = new();

    /// <summary>Whether the workload's controller has not yet acted on its last change.</summary>
    [JsonIgnore]
    public bool IsUnobserved => (Status.ObservedGeneration ?? 0) < Metadata.Generation;
}

public sealed record WorkloadSpec
{
    /// <summary>The desired pods of a Deployment; null for a DaemonSet.</summary>
    public int? Replicas { get; set; }

    public WorkloadSelector? Selector { get; set; }
}

public sealed record WorkloadSelector
{
    public IReadOnlyDictionary<string, string>? MatchLabels { get; set; }
}

public sealed record WorkloadStatus
{
    public long? ObservedGeneration { get; set; }

    public IReadOnlyList<Condition> Conditions { get; set; } = [];

    public int? DesiredNumberScheduled { get; set; }

    public int? NumberAvailable { get; set; }
}
