using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The state shared by the phases of one installation: paths, settings and the results of earlier phases. Every run starts with the first
/// phase, so later phases can rely on those results.
/// </summary>
public sealed class InstallContext(
    SavedBootstrapSettings record,
    PhaseJournal journal,
    NodePaths paths,
    IHost host,
    ICri cri,
    TimeProvider time
) : IDisposable
{
    private SignerSet? _signers;
    private NodeIdentity? _identity;
    private Revision? _revision;
    private IKubernetesClient? _api;

    public SavedBootstrapSettings Record { get; } = record;

    public PhaseJournal Journal { get; } = journal;

    public NodePaths Paths { get; } = paths;

    public IHost Host { get; } = host;

    public ICri Cri { get; } = cri;

    public TimeProvider Time { get; } = time;

    /// <summary>The CAs that the user provided, used when the cluster's CAs and keys are created.</summary>
    public CaImportResult Provided { get; init; } = CaImportResult.None;

    /// <summary>Credentials for registries that the user gave; null when there are none.</summary>
    public DockerConfigCredentials? RegistryCredentials { get; init; }

    /// <summary>The components' extra files from Secrets and ConfigMaps, kept in memory because no API server runs yet.</summary>
    public IReadOnlyList<RevisionFile> SourcedFiles { get; init; } = [];

    public ControlPlaneSpec Spec => Record.ControlPlane.Spec;

    public NodeNaming Node => new(Record.NodeName, Record.NodeIp) { SecondIp = Record.SecondIp };

    /// <summary>The host:port at which every client reaches the cluster's API.</summary>
    public string Endpoint => Spec.ControlPlaneEndpoint ?? Node.Endpoint(ComponentPorts.ApiServer);

    public PkiSettings PkiSettings => PkiSettings.From(Spec, Endpoint);

    public Polling Polling => new(Time);

    /// <summary>Pull errors by image name. Set by the kubelet phase.</summary>
    internal IReadOnlyDictionary<string, string> PullFailures { get; set; } = new Dictionary<string, string>();

    public StaticPodStateDescriber Pods => new(Cri, Paths, Record.NodeName) { PullFailures = PullFailures };

    public NodeFileArchiver Archive => new(Paths, Time);

    /// <summary>The cluster's CAs, service-account keys and encryption keys. Set by the certificates phase.</summary>
    public SignerSet Signers
    {
        get => _signers ?? throw NotYet("certificates");
        set => _signers = value;
    }

    /// <summary>This node's identity in the cluster. Set by the certificates phase.</summary>
    public NodeIdentity Identity
    {
        get => _identity ?? throw NotYet("certificates");
        set => _identity = value;
    }

    /// <summary>
    /// The first revision of the control plane's manifests and configuration, with placeholders. Set by the kubelet phase.
    /// </summary>
    public Revision Revision
    {
        get => _revision ?? throw NotYet("kubelet");
        set => _revision = value;
    }

    /// <summary>An API client with administrator rights. Set by the api-server phase.</summary>
    public IKubernetesClient Api
    {
        get => _api ?? throw NotYet("api-server");
        set => _api = value;
    }

    /// <summary>
    /// True once bootstrap's temporary etcd has been removed and the node's permanent member serves the cluster. The marker file with that
    /// etcd's URL is written before it starts, and deleted as the first cleanup step after its member has left.
    /// </summary>
    public bool IsHandedOver => Journal.IsDone(PhaseNames.Kubelet, FirstNodeFiles.Step) && !File.Exists(Paths.BootstrapEtcdEndpointFile);

    /// <summary>Whether bootstrap's temporary etcd may still run. It can stop well before the phase that waits for its removal.</summary>
    public bool HasTemporaryEtcd => !IsHandedOver && File.Exists(Paths.Manifest(TemporaryEtcd.PodName));

    /// <param name="pods">Name prefixes of the pods whose logs are quoted when the wait fails.</param>
    public KubeletConditionWaiter Wait(params string[] pods) => new(new NodeServices(Time, Host, Paths), Cri, Polling, pods);

    /// <summary>This node's ControlPlaneNode; null if it does not exist, or while the API is down for its switch of etcd.</summary>
    internal async Task<ControlPlaneNode?> NodeObjectAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await Api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, Record.NodeName, cancellationToken);
        }
        catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException)
        {
            return null;
        }
    }

    public void Dispose() => (_api as IDisposable)?.Dispose();

    private static InvalidOperationException NotYet(string phase) => new($"the {phase} phase has not run yet");
}
