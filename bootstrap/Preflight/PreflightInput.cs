using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Preflight;

/// <summary>The input of the preflight checks: the planned node and cluster.</summary>
public sealed record PreflightInput
{
    public required NodePaths Paths { get; init; }

    public required string NodeName { get; init; }

    public required string NodeIp { get; init; }

    /// <summary>The node's address in the second IP family; null with a single stack, or in a join where it is not known yet.</summary>
    public string? SecondIp { get; init; }

    /// <summary>Whether the machine will be a worker, which runs no control plane and needs fewer ports and images.</summary>
    public bool IsWorker { get; init; }

    /// <summary>
    /// Whether an interrupted command is being resumed. The checks then accept the files and pods that it has already created.
    /// </summary>
    public bool IsResumed { get; init; }

    /// <summary>Whether the cluster is being restored, in which case the backup determines its minor version and address ranges.</summary>
    public bool IsRestore { get; init; }

    /// <summary>The Kubernetes version to install, like v1.20.2; null in a join, where it is not known yet.</summary>
    public string? KubernetesVersion { get; init; }

    /// <summary>The spec of the cluster to install; null in a join, where it is not known yet.</summary>
    public ControlPlaneSpec? Spec { get; init; }

    /// <summary>The pods' ranges, separated by commas, that a firewall must allow; null if they are not known.</summary>
    public string? PodSubnet { get; init; }

    /// <summary>Whether a firewall must allow the VXLAN traffic of cpctl's pod network (spec.podNetwork).</summary>
    public bool HasVxlan { get; init; }

    /// <summary>Images the node is going to need, as far as known.</summary>
    public IReadOnlyList<string> Images { get; init; } = [];

    /// <summary>False when the kubelet is configured to run on a machine with swap; null in a join, where it is not known yet.</summary>
    public bool? KubeletFailsOnSwap { get; init; } = true;

    /// <summary>The HOST:PORT of the cluster to join; null when the endpoint is not to be probed.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The endpoints of the KMS plugins needed to decrypt an existing cluster's Secrets.</summary>
    public IReadOnlyList<string> KmsEndpoints { get; init; } = [];

    /// <summary>The etcd addresses in a backup that answer with a certificate of another CA.</summary>
    public IReadOnlyList<Uri> UnknownEtcdServers { get; init; } = [];

    /// <summary>Preflight checks whose errors are downgraded to warnings.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>The only check to run and to fix; null for all.</summary>
    public string? OnlyCheck { get; init; }

    internal bool Selects(string check) => OnlyCheck is null || OnlyCheck == check;
}
