using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Agent.Certificates;
using Cpctl.Agent.Observing;
using Cpctl.Agent.State;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.Rotation;

/// <summary>
/// A node with real signers and certificates on its disk. Its components remember the bundles that they were started with.
/// </summary>
internal sealed class RotatingNode : IDisposable
{
    private static readonly ConcurrentDictionary<(string Bundle, string Leaf), bool> Known = new();

    private readonly FakeCluster _cluster;
    private readonly NodeIdentity _identity;
    private readonly NodeCredentialsPreparer _preparation;
    private readonly LocalSignerSetCache _signers;
    private readonly string _root = TemporaryFolder.CreateInMemory().FullName;
    private readonly Dictionary<string, long> _started = [];
    private readonly Dictionary<string, long> _clusterStarted = [];
    private readonly Dictionary<string, string> _clusterTrust = [];
    private long? _committed;

    public RotatingNode(FakeCluster cluster, string name, Guid clusterId)
    {
        _cluster = cluster;
        Paths = new NodePaths(_root);
        _signers = new LocalSignerSetCache(Paths);
        _identity = new NodeIdentity(name, $"10.0.0.{name[2..]}", NodeRole.ControlPlane, clusterId, TestEndpoint);
        var follower = new SigningKeysFetcher(
            cluster.Kubernetes,
            Paths,
            _identity,
            () => cluster.ControlPlane.Status?.Keys?.Generation,
            new NodeFileArchiver(Paths, cluster.Time),
            NullLogger.Instance
        );
        var pods = new SimulatedCri(new SimulatedNode(Paths));
        var clients = new ExpiredClientCertRestarter(new PodObserver(pods, name), pods, Paths, NullLogger.Instance);
        _preparation = new NodeCredentialsPreparer(Paths, _identity, follower, clients, cluster.Time, NullLogger.Instance);
    }

    public const string TestEndpoint = "10.0.0.1:6443";

    public string Name => _identity.Name;

    public NodePaths Paths { get; }

    public SealingKey Key => SealingKey.LoadOrCreate(Paths);

    public bool Runs => _started.Count > 0;

    public SignerSet Signers => _signers.Required();

    /// <summary>What etcd and the API server trust of etcd, as they read it when they started.</summary>
    public IReadOnlyList<string> EtcdTrust { get; private set; } = [];

    /// <summary>The cluster CAs that components trust, both those that load them at start and those that reload them.</summary>
    public IReadOnlyList<string> ClusterTrust => [.. _clusterTrust.Values, File.ReadAllText(ClusterBundle)];

    /// <summary>The front proxy CAs that the API server trusts, which it reloads continuously.</summary>
    public string FrontProxyTrust => File.ReadAllText(Path.Combine(Paths.PkiDirectory, "front-proxy-ca.crt"));

    /// <summary>The keys that the node's API server loaded when it started.</summary>
    public LoadedKeys? Loaded { get; private set; }

    /// <summary>The manifest that the node's API server runs from.</summary>
    public string ApiServerManifest { get; private set; } = "";

    /// <summary>Where the node's KMS plugin listens.</summary>
    public const string KmsEndpoint = "unix:///run/kms/plugin.sock";

    /// <summary>The reason why the node's KMS plugin cannot be used.</summary>
    public string? KmsProblem { get; set; }

    public IEnumerable<string> ShownToEtcd =>
        new[] { "etcd/server", "etcd/peer", "etcd/agent-client", "etcd/operator-client", "apiserver-etcd-client" }.Select(Leaf);

    public IEnumerable<string> ShownToCluster =>
        new[] { "apiserver", "apiserver-kubelet-client", "controller-manager", "scheduler", "agent", "operator" }
            .Select(Leaf)
            .Concat(
                new[] { "kubelet", "kubelet-client" }.Select(name =>
                    File.ReadAllText(Path.Combine(Paths.KubeletPkiDirectory, name + ".crt"))
                )
            );

    public string ShownToExtensions => Leaf("front-proxy-client");

    /// <summary>Joins the node: it gets its API object, and starts with the keys that were sealed for it.</summary>
    public async Task JoinAsync(long revision)
    {
        _cluster.Kubernetes.Put(
            ResourceTypes.ControlPlaneNodes,
            new ControlPlaneNode
            {
                Metadata = new ObjectMeta { Name = Name },
                Spec = new ControlPlaneNodeSpec
                {
                    TargetRevision = revision,
                    Role = NodeRoles.ControlPlane,
                    Ip = _identity.Ip,
                },
            }
        );
        using var key = Key;
        (await new SignersSecretStore(_cluster.Kubernetes).TryOpenAsync(Name, key, default))!.Save(Paths);
    }

    /// <summary>The agent's work with a revision: prepare, start what changed, commit. False when it could not begin.</summary>
    public async Task<bool> ApplyAsync()
    {
        var number = _cluster.Node(Name).Spec.TargetRevision;
        if (number == _committed || _cluster.Revisions().SingleOrDefault(other => other.Number == number) is not { } revision)
            return false;

        var files = NodePlaceholders.Fill(revision, _identity, 6444).Where(file => !file.IsManifest).ToList();
        try
        {
            await _preparation.PrepareAsync(new TargetRevision(number, 6444, [], files), default);
        }
        catch (IOException)
        {
            return false;
        }

        // The API server from before restarts by itself at this moment, too.
        if (Runs)
            ReadKeys();

        Start(revision);
        _committed = number;
        Report();
        return true;
    }

    /// <summary>
    /// Runs the agent's check of the node's certificates, and reports. The check parses every key, which is slow, and no certificate
    /// expires in these tests. So it runs only if the agent would fetch keys.
    /// </summary>
    public async Task CheckCertificatesAsync()
    {
        if (!Runs)
            return;

        if (!Signers.IsAuthenticated || Signers.Generation < _cluster.ControlPlane.Status?.Keys?.Generation)
            await _preparation.RenewCertificatesAsync(asked: null, default);
        Report();
    }

    /// <summary>Its API server dies and is started again by the kubelet, with what lies on the disk now.</summary>
    public void RestartApiServer()
    {
        if (Runs)
        {
            Loaded = ReadKeys();
            EtcdTrust = [EtcdTrust[0], File.ReadAllText(Path.Combine(Paths.EtcdPkiDirectory, "ca.crt"))];
        }
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    /// <summary>
    /// Whether one of the bundle's authorities signed the leaf. Answers are kept: the same questions come after every event.
    /// </summary>
    public static bool Trusts(string bundle, string leaf) => Known.GetOrAdd((bundle, leaf), pair => Verify(pair.Bundle, pair.Leaf));

    private static bool Verify(string bundle, string leaf)
    {
        using var certificate = X509Certificate2.CreateFromPem(leaf);
        return TrustAnchors.FromPem(bundle).Signed(certificate);
    }

    private void Start(Revision revision)
    {
        // Two components read etcd's authorities, each when it starts.
        string[] readers = [ComponentNames.Etcd, ComponentNames.ApiServer];
        var trust = EtcdTrust.Count == 0 ? ["", ""] : EtcdTrust.ToArray();
        ApiServerManifest = NodePlaceholders
            .Fill(revision, _identity, 6444)
            .Single(file => file is { Component: ComponentNames.ApiServer, IsManifest: true })
            .Text;
        for (var i = 0; i < readers.Length; i++)
        {
            var changed = revision.ComponentRevisions[readers[i]];
            if (_started.GetValueOrDefault(readers[i]) != changed)
            {
                _started[readers[i]] = changed;
                trust[i] = File.ReadAllText(Path.Combine(Paths.EtcdPkiDirectory, "ca.crt"));
                Loaded = readers[i] == ComponentNames.ApiServer ? ReadKeys() : Loaded;
            }
        }

        EtcdTrust = trust;
        foreach (
            var component in new[]
            {
                ComponentNames.ApiServer,
                ComponentNames.ControllerManager,
                ComponentNames.Scheduler,
                ComponentNames.Kubelet,
            }
        )
        {
            var changed = revision.ComponentRevisions[component];
            if (_clusterStarted.GetValueOrDefault(component) != changed)
            {
                _clusterStarted[component] = changed;
                _clusterTrust[component] = File.ReadAllText(ClusterBundle);
            }
        }
    }

    /// <summary>What its API server reads when it starts. It never waits for a KMS plugin whose socket it does not see.</summary>
    private LoadedKeys ReadKeys()
    {
        var volumes = Yaml.Read(ApiServerManifest)!["spec"]!["volumes"]!.AsArray();
        var encryption = volumes.Single(volume => (string?)volume!["name"] == "encryption")!["hostPath"]!["path"]!;
        var keys = LoadedKeys.Read(Paths, Paths.At((string)encryption!));
        Assert.All(keys.KmsEndpoints, _ => Assert.Contains("mountPath: /run/kms", ApiServerManifest, StringComparison.Ordinal));
        return keys;
    }

    private string ClusterBundle => Path.Combine(Paths.PkiDirectory, "ca.crt");

    private void Report() =>
        _cluster.Kubernetes.Put(
            ResourceTypes.ControlPlaneNodes,
            _cluster.Node(Name) with
            {
                Status = new ControlPlaneNodeStatus
                {
                    CurrentRevision = _committed,
                    LastGoodRevision = _committed,
                    LastHeartbeat = _cluster.Time.GetUtcNow(),
                    Capabilities = new AgentCapabilitiesStatus { Names = AgentCapabilities.All },
                    Certificates = _preparation.Certificates,
                    Keys = _preparation.Keys,
                    KmsPlugins = [new KmsPluginStatus { Endpoint = KmsEndpoint, Problem = KmsProblem }],
                },
            }
        );

    private string Leaf(string name) => File.ReadAllText(Path.Combine(Paths.PkiDirectory, name + ".crt"));
}
