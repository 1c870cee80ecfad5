using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>Everything an upgrade is judged from.</summary>
public sealed record UpgradeFacts
{
    /// <summary>The spec with the versions that are asked for.</summary>
    public required ControlPlaneSpec Wanted { get; init; }

    /// <summary>The spec that is applied, with the versions to which updates have raised it.</summary>
    public ControlPlaneSpec Present { get; init; } = new();

    /// <summary>What components get from Secrets and ConfigMaps by the wanted spec.</summary>
    public SourcedFiles WantedFiles { get; init; } = SourcedFiles.None;

    /// <summary>The same by the present one.</summary>
    public SourcedFiles PresentFiles { get; init; } = SourcedFiles.None;

    /// <summary>The settings that control-plane nodes run, newest first.</summary>
    public required IReadOnlyList<ControlPlaneSpec> Running { get; init; }

    public required IReadOnlyList<UpgradeNode> Nodes { get; init; }

    /// <summary>Of the APIs that the wanted version no longer serves.</summary>
    public IReadOnlyList<ApiUse> ApiUses { get; init; } = [];

    /// <summary>Why the condition Upgradeable is not True; null when it is.</summary>
    public string? NotUpgradeable { get; init; }
}

/// <summary>A node as it is before an upgrade.</summary>
public sealed record UpgradeNode
{
    public required string Name { get; init; }

    public bool IsControlPlane { get; init; } = true;

    /// <summary>Kubernetes version of the revision it runs; null on a worker, and before its first revision.</summary>
    public string? Kubernetes { get; init; }

    /// <summary>etcd's version, as in the spec of the revision it runs.</summary>
    public string? Etcd { get; init; }

    /// <summary>As its kubelet reports; null when it does not.</summary>
    public string? Kubelet { get; init; }

    /// <summary>Its container runtime, as in containerd://1.6.20; null when its kubelet does not tell.</summary>
    public string? Runtime { get; init; }

    /// <summary>1 or 2; null when its agent does not report it.</summary>
    public int? CgroupVersion { get; init; }

    /// <summary>Its node pool; null for none.</summary>
    public string? Pool { get; init; }

    /// <summary>As <see cref="NodeKubelet.PoolSettings"/>.</summary>
    public string? PoolSettings { get; init; }

    /// <summary>Names of images on it.</summary>
    public IReadOnlyCollection<string> Images { get; init; } = [];

    /// <summary>Kubelets name 50 images at most: with that many, an absent one may be there all the same.</summary>
    public bool NamesAllImages { get; init; }
}

/// <summary>The kubelet of a node, of workers as well.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Version">As the kubelet reports it, e.g. v1.20.2.</param>
public sealed record NodeKubelet(string Node, string Version)
{
    /// <summary>The node's pool; null for none.</summary>
    public string? Pool { get; init; }

    /// <summary>What the pool has given it, as in <see cref="ControlPlaneNodeSpec.PoolKubelet"/>; null for nothing.</summary>
    public string? PoolSettings { get; init; }

    /// <summary>Of all that have reported one.</summary>
    internal static IReadOnlyList<NodeKubelet> Of(IReadOnlyList<KubeNode> nodes, IReadOnlyList<ControlPlaneNode> members) =>
        [
            .. from node in nodes
            where node.Status?.NodeInfo?.KubeletVersion is not null
            join candidate in members on node.Metadata.Name equals candidate.Metadata.Name into same
            let member = same.FirstOrDefault()
            select new NodeKubelet(node.Metadata.Name ?? "", node.Status!.NodeInfo!.KubeletVersion!)
            {
                Pool = member?.Spec.Pool,
                PoolSettings = member?.Spec.PoolKubelet,
            },
        ];
}

/// <summary>Who uses an API that is about to go.</summary>
/// <param name="Api">The API.</param>
/// <param name="Objects">Objects that somebody else than Kubernetes' own components has written in this version.</param>
/// <param name="Requested">The API server that was asked has had requests for it since it started; by whom, it does not say.</param>
public sealed record ApiUse(RemovedApi Api, int Objects, bool Requested)
{
    /// <summary>The field managers that wrote these objects, such as helm.</summary>
    public IReadOnlyList<string> Writers { get; init; } = [];

    /// <summary>
    /// The API group serves its replacement. Kubernetes' own controllers watch each resource in its group's preferred version, so requests
    /// for this one then come from other clients.
    /// </summary>
    public bool IsSuperseded { get; init; }

    public bool IsUsed => Objects > 0 || Requested;

    /// <summary>Something other than Kubernetes itself depends on it.</summary>
    public bool IsUsedByClients => Objects > 0 || (Requested && IsSuperseded);

    /// <summary>How it is used, as a clause.</summary>
    public string How()
    {
        var by = Writers.Count == 0 ? "" : $" by {string.Join(", ", Writers)}";
        var written = $"{Objects} {(Objects == 1 ? "object was" : "objects were")} written in it{by}";
        return Objects == 0 ? "clients request it"
            : Requested ? $"{written}, and clients request it"
            : written;
    }
}

/// <summary>Whether a node has an image of the wanted versions.</summary>
/// <param name="Node">The node.</param>
/// <param name="Image">The image.</param>
/// <param name="Present">Null when its kubelet does not tell.</param>
public sealed record ImagePresence(string Node, string Image, bool? Present);
