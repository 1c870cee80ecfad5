using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Join;

/// <summary>
/// The state shared by the phases of one join. Every run begins with the first phase, so later ones can use earlier results.
/// </summary>
public sealed class JoinContext(JoinInput input, NodePaths paths, IHost host, ICri cri, TimeProvider time) : IDisposable
{
    private X509Certificate2? _authority;
    private KubernetesClient? _api;
    private ControlPlane? _controlPlane;
    private NodeIdentity? _identity;

    public JoinInput Input { get; } = input;

    public NodePaths Paths { get; } = paths;

    public IHost Host { get; } = host;

    public ICri Cri { get; } = cri;

    public TimeProvider Time { get; } = time;

    public JoinKeyStagingFolder Staging => new(Paths);

    public Polling Polling => new(Time, TimeSpan.FromMilliseconds(200));

    /// <summary>Pull errors by image name. Set by the kubelet phase.</summary>
    internal IReadOnlyDictionary<string, string> PullFailures { get; set; } = new Dictionary<string, string>();

    public StaticPodStateDescriber Pods => new(Cri, Paths, Input.Node.Name) { PullFailures = PullFailures };

    public bool IsWorker => Input.Role == NodeRole.Worker;

    /// <summary>Whether the node joined the control plane, and its agent has made it a worker since.</summary>
    public bool IsDemoted => !IsWorker && NodeIdentity.TryLoad(Paths)?.Role == NodeRole.Worker;

    /// <summary>The cluster's CA, verified against the pin (public key hash) that the user gave. Set by the trust phase.</summary>
    public X509Certificate2 Authority
    {
        get => _authority ?? throw NotYet("trust");
        set => _authority = value;
    }

    /// <summary>An API client with the identity of this node's agent. Set by the identity phase.</summary>
    public KubernetesClient Api
    {
        get => _api ?? throw NotYet("identity");
        set
        {
            _api?.Dispose();
            _api = value;
        }
    }

    /// <summary>The cluster's ControlPlane object. Set by the join phase that fetches the cluster's settings and keys.</summary>
    public ControlPlane ControlPlane
    {
        get => _controlPlane ?? throw NotYet("signers");
        set => _controlPlane = value;
    }

    /// <summary>The cluster's CAs, service-account keys and encryption keys; null on a worker. Set by ClusterKeysPhase.</summary>
    public SignerSet? Signers { get; set; }

    /// <summary>This node's identity in the cluster. Set by the join phase that fetches the cluster's settings and keys.</summary>
    public NodeIdentity Identity
    {
        get => _identity ?? throw NotYet("signers");
        set => _identity = value;
    }

    /// <param name="pods">Name prefixes of the pods whose logs are quoted when the wait fails.</param>
    public KubeletConditionWaiter Wait(params string[] pods) => new(new NodeServices(Time, Host, Paths), Cri, Polling, pods);

    public void Dispose()
    {
        _api?.Dispose();
        _authority?.Dispose();
    }

    private static InvalidOperationException NotYet(string phase) => new($"the {phase} phase has not run yet");
}
