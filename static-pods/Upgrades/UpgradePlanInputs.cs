using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.Validation;

namespace Cpctl.StaticPods.Upgrades;

public sealed record UpgradePlanInputs
{
    /// <summary>The spec with the requested versions.</summary>
    public required ControlPlaneSpec Wanted { get; init; }

    /// <summary>The applied spec, with the versions that automatic updates have set.</summary>
    public ControlPlaneSpec Present { get; init; } = new();

    /// <summary>The files from Secrets and ConfigMaps for the requested spec.</summary>
    public SourcedFiles WantedFiles { get; init; } = SourcedFiles.None;

    /// <summary>The files from Secrets and ConfigMaps for the applied spec.</summary>
    public SourcedFiles PresentFiles { get; init; } = SourcedFiles.None;

    /// <summary>The settings that control-plane nodes run, newest first.</summary>
    public required IReadOnlyList<ControlPlaneSpec> Running { get; init; }

    public required IReadOnlyList<UpgradeNode> Nodes { get; init; }

    /// <summary>The uses of APIs that the requested version no longer serves.</summary>
    public IReadOnlyList<RemovedApiUsage> ApiUses { get; init; } = [];

    /// <summary>Why the condition Upgradeable is not True; null when it is.</summary>
    public string? NotUpgradeable { get; init; }
}

/// <summary>A node as it is before an upgrade.</summary>
public sealed record UpgradeNode
{
    public required string Name { get; init; }

    public bool IsControlPlane { get; init; } = true;

    /// <summary>The Kubernetes version of the node's current revision; null on a worker, and before its first revision.</summary>
    public string? Kubernetes { get; init; }

    /// <summary>The etcd version in the spec of the node's current revision.</summary>
    public string? Etcd { get; init; }

    /// <summary>The version that the node's kubelet reports; null if it reports none.</summary>
    public string? Kubelet { get; init; }

    /// <summary>The node's container runtime, as in containerd://1.6.20; null if its kubelet does not report it.</summary>
    public string? Runtime { get; init; }

    /// <summary>The node's cgroup version, 1 or 2; null when its agent does not report it.</summary>
    public int? CgroupVersion { get; init; }

    /// <summary>The node's NodePool; null for none.</summary>
    public string? Pool { get; init; }

    /// <summary>The kubelet settings from the node's pool, as in <see cref="NodeKubeletInfo.PoolSettings"/>.</summary>
    public string? PoolSettings { get; init; }

    public IReadOnlyCollection<string> Images { get; init; } = [];

    /// <summary>Whether the list of the node's images is complete. A kubelet reports at most 50, even if the node has more.</summary>
    public bool NamesAllImages { get; init; }
}

/// <summary>The use of an API that is about to be removed.</summary>
/// <param name="Objects">The number of objects that clients other than Kubernetes' own components have written in this version.</param>
/// <param name="Requested">Whether the queried API server has had requests for it since it started; the clients are unknown.</param>
public sealed record RemovedApiUsage(RemovedApi Api, int Objects, bool Requested)
{
    /// <summary>The field managers that wrote these objects, such as helm.</summary>
    public IReadOnlyList<string> Writers { get; init; } = [];

    /// <summary>
    /// Whether the API group already serves this version's replacement. If so, Kubernetes' own controllers use the replacement, and any
    /// requests for the old version come from other clients.
    /// </summary>
    public bool IsSuperseded { get; init; }

    public bool IsUsed => Objects > 0 || Requested;

    /// <summary>Whether something other than Kubernetes itself depends on this API version.</summary>
    public bool IsUsedByClients => Objects > 0 || (Requested && IsSuperseded);

    /// <summary>Describes for a message how the API version is used.</summary>
    public string How()
    {
        var by = Writers.Count == 0 ? "" : $" by {string.Join(", ", Writers)}";
        var written = $"{Objects} {(Objects == 1 ? "object was" : "objects were")} written in it{by}";
        return Objects == 0 ? "clients request it"
            : Requested ? $"{written}, and clients request it"
            : written;
    }
}

/// <param name="Present">Null if the kubelet's list of images is incomplete.</param>
public sealed record ImagePresence(string Node, string Image, bool? Present);
