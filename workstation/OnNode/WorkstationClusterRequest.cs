using System.Text.Json;
using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Recovery.Planning;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Workstation.OnNode;

/// <summary>A request that a workstation sends through a control-plane node, so that it needs no direct route to the API.</summary>
/// <param name="Objects">The objects to apply, as YAML documents; null for none.</param>
/// <param name="Placements">Pools and zones. Nodes that have not joined yet are skipped.</param>
/// <param name="MarksVerified">Whether to record that the current nodes have passed <c>cpctl verify</c>.</param>
/// <param name="RegistryCredentials">The text of the file's config.json; null to leave the cluster's.</param>
internal sealed record WorkstationClusterRequest(
    string? Objects,
    IReadOnlyList<NodePoolPlacement> Placements,
    bool IsDryRun,
    bool MarksVerified = false,
    string? RegistryCredentials = null
);

/// <summary>The pool and zone to assign to a node. Null keeps the current value.</summary>
/// <param name="Kubelet">The name of the kubelet binary that was copied to the node for a rollout.</param>
/// <param name="HasFileRole">Whether the node has the role that the file gives it.</param>
internal sealed record NodePoolPlacement(string Name, string? Pool, string? Zone, string? Kubelet, bool HasFileRole);

/// <summary>The answer to a workstation's request: the cluster's state, and what the request changed.</summary>
/// <param name="Changes">What the request changed, or in a dry run would change.</param>
/// <param name="Refusals">Why the operator would not accept the objects. If there are any, no object was written.</param>
/// <param name="IsVerified">Whether exactly these nodes have passed <c>cpctl verify</c>.</param>
internal sealed record ClusterResponse(
    IReadOnlyList<NodeInfo> Members,
    IReadOnlyList<string> Changes,
    IReadOnlyList<string> Refusals,
    bool IsVerified,
    bool HasNoNetworkPlugin
)
{
    /// <summary>
    /// Whether the request would change objects and was rejected. A rejection without changes does not count, so that nodes can still join
    /// a degraded cluster.
    /// </summary>
    public bool IsRefused { get; init; }

    /// <summary>Whether the registry credentials were replaced, which happens before the objects can be refused.</summary>
    public bool HasWrittenCredentials { get; init; }

    /// <summary>Why the cluster keeps other registry credentials than the request's; null if it does not.</summary>
    public string? CredentialsNote { get; init; }

    /// <summary>The Kubernetes version that all API servers run or, in an upgrade trial, emulate; null until they report it.</summary>
    public string? Version { get; init; }

    /// <summary>The status of the latest upgrade trial (a minor upgrade that can be undone); null if there has been none.</summary>
    public UpgradeTrialStatus? Trial { get; init; }

    /// <summary>The endpoint that the cluster uses, as host:port.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The virtual address that is the endpoint's host; null if the endpoint is another address.</summary>
    public string? VirtualEndpoint { get; init; }

    /// <summary>Whether spec.controlPlane is set, so that the operator itself promotes spare workers to replace lost nodes.</summary>
    public bool HasSpares { get; init; }

    /// <summary>Describes an operation blocked until a third control-plane node joins or spec.rollout.allowOutage is set, if any.</summary>
    public string? Deadlock { get; init; }

    /// <summary>The newest backup; null if the cluster does not back up to a directory.</summary>
    public NewestBackup? Backup { get; init; }

    public IEnumerable<NodeNaming> Namings() => Members.Select(member => new NodeNaming(member.Name, member.Ip));
}

/// <summary>A node as the cluster knows it.</summary>
/// <param name="IsVoter">Whether it has a voting member of etcd.</param>
/// <param name="IsHealthy">Whether its etcd member is healthy; for a worker, whether its Node is ready.</param>
internal sealed record NodeInfo(string Name, string Ip, bool IsControlPlane, bool IsVoter, bool IsHealthy)
{
    /// <summary>
    /// Whether a cluster file has ever listed the node. This tells a node deleted from the file from one that joined in another way.
    /// </summary>
    public bool WasListed { get; init; }

    /// <summary>
    /// Whether cpctl may change the node's role to match the cluster file. That is allowed once a run has seen the node in the role that
    /// the file gives it. Earlier releases ignored the file's role for an existing node, so older files may have a wrong one.
    /// </summary>
    public bool FollowsRole { get; init; }

    public bool IsReady { get; init; }

    /// <summary>The version of the running kubelet; null if the Node is missing.</summary>
    public string? Kubelet { get; init; }

    /// <summary>Whether the node's kubelet comes from spec.kubelet.source of the cluster or of the node's pool.</summary>
    public bool HasKubeletSource { get; init; }

    /// <summary>The Node's InternalIP, at which API servers reach the kubelet. With a cloud provider, it may differ from Ip.</summary>
    public string? InternalIp { get; init; }

    /// <returns>Why API servers can't verify the kubelet, and what to do; null if they reach it at the node's address.</returns>
    public string? AddressProblem() =>
        InternalIp is null || InternalIp == IpAddressRules.Normal(Ip)
            ? null
            : $"Node {Name} has the InternalIP {InternalIp}, but a certificate for {Ip}, so `kubectl logs` fails: "
                + $"give its host nodeIP: {InternalIp}, run `cpctl reset` there, and apply again.";
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(WorkstationClusterRequest))]
[JsonSerializable(typeof(ClusterResponse))]
[JsonSerializable(typeof(RolloutReport))]
[JsonSerializable(typeof(SurvivingMember))]
[JsonSerializable(typeof(BackupInspectionRequest))]
[JsonSerializable(typeof(IReadOnlyList<BackupCandidate>))]
internal sealed partial class WorkstationRequestJson : JsonSerializerContext;
