using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Resources;

/// <summary>core/v1 Pod, with only the fields that cpctl needs.</summary>
public sealed record Pod : IKubeObject
{
    public string? ApiVersion { get; set; } = "v1";

    public string? Kind { get; set; } = "Pod";

    public ObjectMeta Metadata { get; set; } = new();

    public PodSpec? Spec { get; set; }

    public PodStatus? Status { get; set; }
}

public sealed record PodSpec
{
    public string? NodeName { get; set; }

    public IReadOnlyList<PodContainer> Containers { get; set; } = [];

    public bool? HostNetwork { get; set; }

    public int? Priority { get; set; }

    public long? TerminationGracePeriodSeconds { get; set; }

    public IReadOnlyList<PodVolume>? Volumes { get; set; }

    public JsonArray? ResourceClaims { get; set; }
}

/// <summary>A volume of a Pod. cpctl reads only the two volume types that are backed by a PersistentVolume.</summary>
public sealed record PodVolume
{
    public JsonObject? PersistentVolumeClaim { get; set; }

    public JsonObject? Ephemeral { get; set; }
}

public sealed record PodContainer
{
    public string Name { get; set; } = "";

    public string? Image { get; set; }
}

public sealed record PodStatus
{
    public string? Phase { get; set; }

    public string? Reason { get; set; }

    public string? Message { get; set; }

    public string? PodIP { get; set; }

    public string? HostIP { get; set; }

    public IReadOnlyList<Condition> Conditions { get; set; } = [];

    public IReadOnlyList<ContainerStatus> ContainerStatuses { get; set; } = [];
}

/// <summary>State of a container, without its history.</summary>
public sealed record ContainerStatus
{
    public string Name { get; set; } = "";

    public bool Ready { get; set; }

    public int RestartCount { get; set; }

    public string? Image { get; set; }

    public string? ImageID { get; set; }

    public string? ContainerID { get; set; }

    public ContainerState? State { get; set; }
}

/// <summary>A container's current state. At most one property is set, and none until the kubelet has reported.</summary>
public sealed record ContainerState
{
    public WaitingContainer? Waiting { get; set; }

    public TerminatedContainer? Terminated { get; set; }
}

/// <summary>The reason why a container is waiting to run.</summary>
public sealed record WaitingContainer
{
    public string? Reason { get; set; }

    public string? Message { get; set; }
}

public sealed record TerminatedContainer
{
    public int ExitCode { get; set; }

    public string? Reason { get; set; }

    public string? Message { get; set; }
}

/// <summary>policy/v1beta1 Eviction: deletes the pod of the same name, if its PodDisruptionBudget allows it.</summary>
public sealed record PodEviction : IKubeObject
{
    /// <summary>
    /// The Eviction's API version, policy/v1beta1. Kubernetes 1.20 knows no other, and every later release still accepts it.
    /// </summary>
    public string? ApiVersion { get; set; } = "policy/v1beta1";

    public string? Kind { get; set; } = "Eviction";

    public ObjectMeta Metadata { get; set; } = new();

    public JsonObject? DeleteOptions { get; set; }

    /// <summary>Builds an Eviction for this pod's UID only, because a StatefulSet's replacement pod has the same name.</summary>
    public static PodEviction Of(Pod pod) =>
        new()
        {
            Metadata = new ObjectMeta { Name = pod.Metadata.Name, Namespace = pod.Metadata.Namespace },
            DeleteOptions = new JsonObject { ["preconditions"] = new JsonObject { ["uid"] = pod.Metadata.Uid } },
        };
}
