using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Host;

namespace Cpctl.StaticPods.Rendering;

/// <summary>The inputs of a revision besides the spec. They are the same on every node, and never include etcd's member list.</summary>
/// <param name="ClusterId">The cluster's GUID, which is stored with its CA keys.</param>
/// <param name="ControlPlaneEndpoint">host:port by which clients reach the API; the spec's, or the first node's address with 6443.</param>
/// <param name="CpctlImage">The image of agent and operator when the spec names none.</param>
public sealed record ClusterRenderInputs(Guid ClusterId, string ControlPlaneEndpoint, string CpctlImage)
{
    /// <summary>The <see cref="AgentCapabilities"/> of the agents that will apply the revision.</summary>
    public IReadOnlyList<string> Capabilities { get; init; } = AgentCapabilities.All;

    internal bool HasComponentCredentials => Can(AgentCapabilities.ComponentCredentials);

    internal bool HasPortRewrite => Can(AgentCapabilities.PortRewrite);

    /// <summary>Whether kubelets reach the API servers through the agent's loopback proxy on their own node.</summary>
    internal bool HasLocalEndpoint => Can(AgentCapabilities.LocalEndpoint);

    /// <summary>
    /// Whether a component mounts only its own credentials directory. If the user's extra arguments refer to files below /etc/kubernetes,
    /// it mounts the host's directories instead, because cpctl can't know which files the user has put there.
    /// </summary>
    internal bool HasCredentials(IReadOnlyDictionary<string, string> extraArgs) =>
        HasComponentCredentials
        && !extraArgs.Values.Any(value => value.Contains(NodeFiles.Paths.KubernetesDirectory + "/", StringComparison.Ordinal));

    /// <summary>
    /// The rotation state of the cluster's CAs and keys, which determines what components must trust; null until a key is rotated.
    /// </summary>
    public ClusterKeysStatus? Keys { get; init; }

    /// <summary>Component files from the Secrets and ConfigMaps that the spec names; see <c>FileSourceReader</c>.</summary>
    public IReadOnlyList<RevisionFile> SourcedFiles { get; init; } = [];

    /// <summary>The file name, in etcd's manifest, of the dynamic loader that runs <c>cpctl etcd-launch</c>.</summary>
    internal string EtcdLoaderName =>
        Can(AgentCapabilities.PlainLoaderName) ? DynamicLoaderFileNames.Name : DynamicLoaderFileNames.EarlierName;

    /// <summary>The kubelet overrides from the pools of control-plane nodes, by node name.</summary>
    public IReadOnlyDictionary<string, PoolKubelet> PoolKubelets { get; init; } =
        new Dictionary<string, PoolKubelet>(StringComparer.Ordinal);

    private bool Can(string capability) => Capabilities.Contains(capability, StringComparer.Ordinal);
}
