using System.Collections.Concurrent;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Cluster.KubeProxy;

/// <summary>Collects the inputs for rendering kube-proxy. Used by the leading operator.</summary>
public sealed class KubeProxyInputsReader
{
    private static readonly string LocalEndpoint = $"127.0.0.1:{ComponentPorts.LocalEndpoint}";

    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly Informer<KubeNode> _kubeNodes;
    private readonly RevisionStore _revisions;
    private readonly ClusterRenderInputs _cluster;
    private readonly Func<SignerSet?> _signers;
    private readonly ConcurrentDictionary<string, LocalApiEndpointOutage> _lost = new(StringComparer.Ordinal);

    /// <param name="client">Fetches the running kube-proxy DaemonSet.</param>
    /// <param name="nodes">
    /// Shows which nodes run the agent's loopback API proxy and, with <paramref name="revisions"/>, which versions the API servers have.
    /// </param>
    /// <param name="kubeNodes">Supplies the kubelets' versions.</param>
    /// <param name="cluster">Supplies the fallback endpoint, used if there is no revision and a node has no local endpoint.</param>
    /// <param name="signers">Returns the CA and signing keys on the operator's node; null while it has none.</param>
    public KubeProxyInputsReader(
        IKubernetesClient client,
        Informer<ControlPlaneNode> nodes,
        Informer<KubeNode> kubeNodes,
        RevisionStore revisions,
        ClusterRenderInputs cluster,
        Func<SignerSet?> signers
    )
    {
        (_client, _nodes, _kubeNodes, _revisions, _cluster, _signers) = (client, nodes, kubeNodes, revisions, cluster, signers);
        nodes.Subscribe(OnNodeChanged, routineToo: true);
    }

    /// <returns>kube-proxy's manifests, as from <see cref="KubeProxyManifests.Render"/>. The result is also null (change nothing) if the
    /// spec is invalid while a kube-proxy exists or is requested.</returns>
    /// <exception cref="KubernetesApiException">The API server refuses the request for the running kube-proxy.</exception>
    public async Task<ManifestSet?> ReadAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var running = await ObservedKubeProxy.ReadAsync(_client, cancellationToken);
        var spec = KubeProxyEnabledDefault.OfExistingCluster(controlPlane.Spec, running.IsOwn);
        var keys = _signers();
        var facts = new KubeProxyRenderInputs(
            UsesLocalEndpoint(running) && !BuiltInManifestSets.IsEjecting(controlPlane) ? LocalEndpoint : SharedEndpoint(),
            BuiltInManifestSets.Authorities(keys, _revisions),
            BuiltInManifestSets.ApiServerVersions(spec, keys, _revisions, _nodes.List()),
            [.. NodeKubeletInfo.Of(_kubeNodes.List(), []).Select(kubelet => kubelet.Version)]
        )
        {
            Running = running.Version,
            RunningImage = running.Image,
        };
        return KubeProxyManifests.Render(spec, facts);
    }

    /// <summary>
    /// The cluster's API endpoint according to the newest revision. The endpoint in the spec is not used, because a newly entered endpoint
    /// may not be reachable yet.
    /// </summary>
    private string SharedEndpoint() =>
        (_revisions.Latest() is { } latest ? NodeSettings.Of(latest).ControlPlaneEndpoint : null) ?? _cluster.ControlPlaneEndpoint;

    /// <summary>
    /// Tracks how long each node has lacked its local endpoint (the agent's loopback proxy for the API). Runs on standby operators too, so
    /// that a newly elected one knows these durations.
    /// </summary>
    internal void OnNodeChanged(InformerChange<ControlPlaneNode> change)
    {
        var name = change.Object.Metadata.Name!;
        if (change.Type != WatchEventType.Deleted && LocalApiEndpointOutage.Next(_lost.GetValueOrDefault(name), change.Object) is { } lost)
            _lost[name] = lost;
        else
            _lost.TryRemove(name, out _);
    }

    /// <summary>
    /// Whether kube-proxy can use the local endpoint, the agent's loopback proxy for the API. kube-proxy also runs on workers that another
    /// tool has joined; these have no agent, and so never have a local endpoint.
    /// </summary>
    private bool UsesLocalEndpoint(ObservedKubeProxy running)
    {
        var known = _nodes.List();
        var names = known.Select(node => node.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        var lost = known
            .Select(node => LocalApiEndpointOutage.Next(_lost.GetValueOrDefault(node.Metadata.Name!), node))
            .OfType<LocalApiEndpointOutage>();
        return LocalApiEndpointOutage.AllowsUse(running.Endpoint == LocalEndpoint, lost)
            && _kubeNodes.List().All(node => names.Contains(node.Metadata.Name));
    }
}

/// <summary>The inputs for rendering kube-proxy besides the spec.</summary>
/// <param name="Endpoint">host:port by which every node reaches the API.</param>
/// <param name="Authorities">The cluster's currently trusted CAs, as PEM.</param>
/// <param name="ApiServers">Versions of the API servers that run, as in v1.20.2; empty while they are not known.</param>
/// <param name="Kubelets">Versions that kubelets of all nodes report.</param>
internal sealed record KubeProxyRenderInputs(
    string Endpoint,
    string Authorities,
    IReadOnlyList<string> ApiServers,
    IReadOnlyList<string> Kubelets
)
{
    /// <summary>The version of the running kube-proxy, whether or not cpctl manages it; null if there is none.</summary>
    public string? Running { get; init; }

    /// <summary>The image of the running kube-proxy.</summary>
    public string? RunningImage { get; init; }
}
