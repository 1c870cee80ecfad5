using System.Collections.Concurrent;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Manifests;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.StaticPods.KubeProxy;

/// <summary>Finds out what kube-proxy depends on, for the operator that leads.</summary>
internal sealed class KubeProxySource
{
    private static readonly string LocalEndpoint = $"127.0.0.1:{ComponentPorts.LocalEndpoint}";

    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly Informer<KubeNode> _kubeNodes;
    private readonly RevisionStore _revisions;
    private readonly ClusterFacts _cluster;
    private readonly Func<SignerSet?> _signers;
    private readonly ConcurrentDictionary<string, LostEndpoint> _lost = new(StringComparer.Ordinal);

    /// <param name="client">Reads the kube-proxy that runs.</param>
    /// <param name="nodes">
    /// Tell with <paramref name="revisions"/> what API servers run, and whether every node has a local endpoint.
    /// </param>
    /// <param name="kubeNodes">Tell what kubelets run.</param>
    /// <param name="revisions">Those of the cluster.</param>
    /// <param name="cluster">Its endpoint, when there is no revision and a node has no local one.</param>
    /// <param name="signers">Of the operator's node; null while it has none.</param>
    public KubeProxySource(
        IKubernetesClient client,
        Informer<ControlPlaneNode> nodes,
        Informer<KubeNode> kubeNodes,
        RevisionStore revisions,
        ClusterFacts cluster,
        Func<SignerSet?> signers
    )
    {
        (_client, _nodes, _kubeNodes, _revisions, _cluster, _signers) = (client, nodes, kubeNodes, revisions, cluster, signers);
        nodes.Subscribe(Hear, routineToo: true);
    }

    /// <summary>For the operator's manifests.</summary>
    public async Task<IReadOnlyList<LoadedManifestSet>> ReadSetsAsync(ControlPlane controlPlane, CancellationToken cancellationToken) =>
        OwnSets.Loaded(KubeProxyManifests.Name, await ReadAsync(controlPlane, cancellationToken));

    /// <returns>
    /// As <see cref="KubeProxyManifests.Render"/>; null, too, while the spec has problems and there is or should be a kube-proxy.
    /// </returns>
    /// <exception cref="KubernetesApiException">The API server refuses to show what runs.</exception>
    public async Task<ManifestSet?> ReadAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var running = await RunningKubeProxy.ReadAsync(_client, cancellationToken);
        var spec = KubeProxyDefault.OfExistingCluster(controlPlane.Spec, running.IsOwn);
        var keys = _signers();
        var facts = new KubeProxyFacts(
            UsesLocalEndpoint(running) ? LocalEndpoint : SharedEndpoint(),
            keys?.Cluster.Bundle ?? "",
            OwnSets.ApiServerVersions(spec, keys, _revisions, _nodes.List()),
            [.. NodeKubelet.Of(_kubeNodes.List(), []).Select(kubelet => kubelet.Version)]
        )
        {
            Running = running.Version,
            RunningImage = running.Image,
        };
        return KubeProxyManifests.Render(spec, facts);
    }

    /// <summary>Never the spec's, which may lead nowhere.</summary>
    private string SharedEndpoint() =>
        (_revisions.Latest() is { } latest ? NodeSettings.Of(latest).ControlPlaneEndpoint : null) ?? _cluster.ControlPlaneEndpoint;

    /// <summary>Also while another operator leads: the next leader knows for how long a node has been without its endpoint.</summary>
    internal void Hear(InformerChange<ControlPlaneNode> change)
    {
        var name = change.Object.Metadata.Name!;
        if (change.Type != WatchEventType.Deleted && LostEndpoint.Next(_lost.GetValueOrDefault(name), change.Object) is { } lost)
            _lost[name] = lost;
        else
            _lost.TryRemove(name, out _);
    }

    /// <summary>
    /// kube-proxy runs on nodes without an agent, too: workers that another tool has joined. These will never have a local endpoint.
    /// </summary>
    private bool UsesLocalEndpoint(RunningKubeProxy running)
    {
        var known = _nodes.List();
        var names = known.Select(node => node.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        var lost = known.Select(node => LostEndpoint.Next(_lost.GetValueOrDefault(node.Metadata.Name!), node)).OfType<LostEndpoint>();
        return LostEndpoint.AllowsUse(running.Endpoint == LocalEndpoint, lost)
            && _kubeNodes.List().All(node => names.Contains(node.Metadata.Name));
    }
}

/// <summary>What kube-proxy depends on besides the spec.</summary>
/// <param name="Endpoint">host:port by which every node reaches the API.</param>
/// <param name="Authorities">The cluster's authorities that are trusted now, PEM.</param>
/// <param name="ApiServers">Versions of the API servers that run, as in v1.20.2; empty while they are not known.</param>
/// <param name="Kubelets">Versions that kubelets of all nodes report.</param>
internal sealed record KubeProxyFacts(string Endpoint, string Authorities, IReadOnlyList<string> ApiServers, IReadOnlyList<string> Kubelets)
{
    /// <summary>Version of the kube-proxy that runs, be it cpctl's or another's; null when there is none.</summary>
    public string? Running { get; init; }

    /// <summary>The image of that one.</summary>
    public string? RunningImage { get; init; }
}
