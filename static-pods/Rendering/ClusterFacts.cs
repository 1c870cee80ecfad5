using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering.Components;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Rendering;

/// <summary>What a revision depends on besides the spec: the same on every node, and never the list of etcd members.</summary>
/// <param name="ClusterId">The cluster's GUID, from its signers.</param>
/// <param name="ControlPlaneEndpoint">host:port by which clients reach the API; the spec's, or the first node's address with 6443.</param>
/// <param name="CpctlImage">The image of agent and operator when the spec names none.</param>
public sealed record ClusterFacts(Guid ClusterId, string ControlPlaneEndpoint, string CpctlImage)
{
    /// <summary>What the agents that get the revision can carry out: <see cref="AgentCapabilities"/>.</summary>
    public IReadOnlyList<string> Capabilities { get; init; } = AgentCapabilities.All;

    internal bool HasComponentCredentials => Can(AgentCapabilities.ComponentCredentials);

    /// <summary>Whether kubelets reach the API by their node's local endpoint.</summary>
    internal bool HasLocalEndpoint => Can(AgentCapabilities.LocalEndpoint);

    /// <summary>
    /// Whether a component sees its own directory of credentials. With arguments of the user's that name files below /etc/kubernetes it
    /// sees what lies there, as in earlier releases: nobody else knows what he has put there.
    /// </summary>
    internal bool HasCredentials(IReadOnlyDictionary<string, string> extraArgs) =>
        HasComponentCredentials
        && !extraArgs.Values.Any(value => value.Contains(NodeFiles.Paths.KubernetesDirectory + "/", StringComparison.Ordinal));

    /// <summary>The keys as published, for what trusts them; null until one is rotated.</summary>
    public KeysStatus? Keys { get; init; }

    /// <summary>
    /// Of components, from the Secrets and ConfigMaps that the spec names; see <see cref="Revisions.FileSources"/>.
    /// </summary>
    public IReadOnlyList<RevisionFile> SourcedFiles { get; init; } = [];

    /// <summary>By which name etcd's manifest calls the loader of its launcher.</summary>
    internal string EtcdLoaderName => Can(AgentCapabilities.PlainLoaderName) ? EtcdLoader.Name : EtcdLoader.EarlierName;

    /// <summary>What the pools of control-plane nodes lay over the kubelet's settings, by the node's name.</summary>
    public IReadOnlyDictionary<string, PoolKubelet> PoolKubelets { get; init; } =
        new Dictionary<string, PoolKubelet>(StringComparer.Ordinal);

    private bool Can(string capability) => Capabilities.Contains(capability, StringComparer.Ordinal);
}
