using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cluster.OwnObjects;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Import;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Adoption.Access;

/// <summary>A control-plane node's clients for the API and etcd. They work with kubeadm's files, cpctl's, or a mix of both.</summary>
internal sealed class ClusterAdminAccess : IDisposable
{
    /// <summary>A DNS name that every API server's certificate has, whether kubeadm or cpctl issued it, and at any address.</summary>
    private const string ServerName = "kubernetes";

    /// <summary>
    /// The lifetime of the client certificate, long enough for a cluster with hundreds of workers. Its key exists only in memory.
    /// </summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);

    private readonly ClusterConnectionConfig _access;
    private readonly TimeProvider _time;

    private ClusterAdminAccess(ClusterConnectionConfig access, EtcdClientPool etcd, IReadOnlyList<string> servers, TimeProvider time)
    {
        (_access, Etcd, Servers, _time) = (access, etcd, servers, time);
        Api = new KubernetesClient(access, time, NullLogger.Instance);
    }

    public KubernetesClient Api { get; }

    public EtcdClientPool Etcd { get; }

    /// <summary>The addresses of the control-plane nodes.</summary>
    public IReadOnlyList<string> Servers { get; }

    public IReadOnlyList<string> EtcdEndpoints => EndpointsOf(Servers);

    /// <param name="known">Addresses of control-plane nodes, for when this node's etcd member is down.</param>
    /// <exception cref="CpctlException">Not root or not on a control-plane node (exit code 2), or the CA is unusable (3).</exception>
    public static async Task<ClusterAdminAccess> OpenAsync(
        NodeServices services,
        IReadOnlyList<string> known,
        CancellationToken cancellationToken
    )
    {
        var (paths, time) = (services.Paths, services.Time);
        if (!services.Host.IsRoot || !File.Exists(paths.AdminKubeconfig))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "this command can't run here",
                services.Host.IsRoot ? $"{paths.AdminKubeconfig} is missing" : "not running as root",
                "Run it as root on a control-plane node."
            );
        }

        var administrator = ShortLivedAdminCredentials.Of(
            ClusterConnectionConfig.FromKubeconfig(paths.AdminKubeconfig),
            SignerSet.TryLoad(paths)
                ?? Usable(KubeadmNode.Read(paths, services.Host).ReadKeys(keepsEtcd: false, time))
                    .ToSigners(Guid.Empty, new EncryptionKeys { Active = EncryptionKey.None }),
            $"cpctl:administrator:{services.Host.HostName}",
            Lifetime,
            time
        );
        var etcd = EtcdPool(paths);
        string[] members = [.. EndpointsOf(known).Union(KubeadmApiServer(paths).EtcdServers, StringComparer.Ordinal)];
        var view = await new EtcdGateStore(etcd).ObserveAsync(members, cancellationToken);
        string[] servers = [.. view.Members.Select(member => AddressOf(member.Info)).OfType<string>().Union(known, StringComparer.Ordinal)];
        Uri[] endpoints = [.. servers.Select(UrlOf), .. administrator.Endpoints];
        return new(administrator with { Endpoints = endpoints, TlsServerName = ServerName, Proxy = null }, etcd, servers, time);
    }

    /// <summary>Loads the CAs and service-account keys from a kubeadm node's files into a <see cref="SignerSet"/>.</summary>
    /// <exception cref="CpctlException">Exit code 3: a CA or its key is missing or unusable.</exception>
    public static SignerSet KubeadmSigners(KubeadmNode node, Guid clusterId, EncryptionKeys encryption, TimeProvider time) =>
        Usable(node.ReadKeys(keepsEtcd: true, time)).ToSigners(clusterId, encryption);

    /// <summary>Creates etcd clients with the API server's client certificate: kubeadm's while its manifest exists, else cpctl's.</summary>
    /// <param name="saved">The backup of kubeadm's files from which to read that manifest; null to read the node's own.</param>
    public static EtcdClientPool EtcdPool(NodePaths paths, NodePaths? saved = null) =>
        new((KubeadmApiServer(saved ?? paths) with { Paths = paths }).EtcdClient);

    /// <summary>Returns the host in an etcd member's peer URL; null if it has none.</summary>
    public static string? AddressOf(EtcdMemberListEntry member) =>
        member.PeerUrls is [var url, ..] && Uri.TryCreate(url, UriKind.Absolute, out var peer) ? peer.IdnHost : null;

    public Task<ClusterView> ObserveAsync(CancellationToken cancellationToken) =>
        new EtcdGateStore(Etcd).ObserveAsync(EtcdEndpoints, cancellationToken);

    /// <summary>Lists the ControlPlaneNodes; empty if their CRD is not installed.</summary>
    public async Task<IReadOnlyList<ControlPlaneNode>> ManagedNodesAsync(CancellationToken cancellationToken) =>
        await Api.DefinedAtAsync(ResourceTypes.ControlPlaneNodes, cancellationToken) is null
            ? []
            : await RetryAsync(() => Api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken), cancellationToken);

    /// <summary>Returns the spec with the values in effect: automatically updated versions, the API endpoint, cpctl's image.</summary>
    public async Task<JsonObject> LiveSpecAsync(CancellationToken cancellationToken)
    {
        var live = EffectiveSpec.Proven(await Api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken));
        var spec = live.WithEndpointInUse().Spec with
        {
            Images = live.Spec.Images with { Cpctl = live.Spec.Images.Cpctl ?? live.Status?.CpctlImage },
        };
        return JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec)!.AsObject();
    }

    /// <summary>Repeats an idempotent request while API servers are replaced, or do not serve a new resource yet.</summary>
    public Task<T> RetryAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken) =>
        new ApiStartupRetry(_time).TryAsync(request, cancellationToken);

    public Task ApplyAsync(JsonObject manifest, CancellationToken cancellationToken) =>
        RetryAsync(() => Api.ApplyAsync(manifest, CrdRbacManifests.FieldManager, cancellationToken), cancellationToken);

    /// <summary>Asks the API server at one address over a new connection. Returns its problem, or null if it is ready.</summary>
    public async Task<string?> ServerFaultAsync(string address, CancellationToken cancellationToken)
    {
        using var server = new KubernetesClient(_access.WithEndpoints([UrlOf(address)]), _time, NullLogger.Instance);
        return await LocalApi.FaultAsync(server, cancellationToken);
    }

    public void Dispose()
    {
        Api.Dispose();
        Etcd.Dispose();
    }

    private static ImportedClusterKeys Usable(ImportedClusterKeys keys) =>
        keys.Problems.Count == 0
            ? keys
            : throw new CpctlException(
                ExitCode.Refused,
                "cpctl can't use this cluster's authorities",
                string.Join('\n', keys.Problems),
                "Put every authority's key beside its certificate on each control-plane node. Nothing was changed."
            );

    /// <summary>Reads the node from kubeadm's API server manifest; without one, assumes the default paths, which cpctl uses too.</summary>
    private static KubeadmNode KubeadmApiServer(NodePaths paths) =>
        new(paths, "", [.. StaticPodManifestFile.ReadAll(paths).Where(file => file.FileName == $"{ComponentNames.ApiServer}.yaml")]);

    private static string[] EndpointsOf(IEnumerable<string> servers) => [.. servers.Select(EtcdUrls.Client), EtcdUrls.Local];

    private static Uri UrlOf(string address) => new($"https://{new NodeNaming("", address).Endpoint(ComponentPorts.ApiServer)}");
}
