using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Provided;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.Rotation;

/// <summary>
/// A cluster whose authorities are rotated: the real controllers, signers and certificates; only the components are pretended. Every look
/// of a controller is one of a new controller: nothing is carried from one to the next but what is stored.
/// </summary>
internal sealed class SimulatedRotation : IDisposable
{
    private readonly List<RotatingNode> _nodes = [];
    private readonly List<RotatingNode> _gone = [];
    private int _requests;

    private SimulatedRotation(string version)
    {
        Cluster = new FakeCluster(TestSpecs.Spec(version));
        Values = new ProducedValues(Cluster.Time);
        Cluster.Kubernetes.AfterPatch = Wrote;
    }

    public FakeCluster Cluster { get; }

    /// <summary>The values that the API servers have encrypted and signed.</summary>
    public ProducedValues Values { get; }

    public IReadOnlyList<RotatingNode> Nodes => _nodes;

    public KeyRotationStatus? Rotation => Cluster.ControlPlane.Status?.Rotation;

    public SignerSet Initial { get; private set; } = null!;

    public static async Task<SimulatedRotation> CreateAsync(int nodes, string version = "v1.20.2")
    {
        var simulation = new SimulatedRotation(version);
        simulation.Initial = SignerSet.Create(
            PkiSettings.From(simulation.Cluster.ControlPlane.Spec, RotatingNode.TestEndpoint),
            simulation.Cluster.Time
        );
        var info = ClusterInfo.Of("kubernetes", RotatingNode.TestEndpoint, simulation.Initial.Cluster.Bundle, simulation.Initial.ClusterId);
        simulation.Cluster.Kubernetes.Put(ResourceTypes.ConfigMaps, info.Deserialize(ResourceTypes.ConfigMaps.Json)!);
        await simulation.Cluster.ReconcileRevisionsAsync();
        for (var i = 0; i < nodes; i++)
        {
            await simulation.JoinAsync($"cp{i + 1}");
            await simulation._nodes[^1].ApplyAsync();
        }

        simulation.ListVoters("cp1");
        simulation.Wrote("/api/v1/namespaces/cpctl-system/secrets/signers");
        return simulation;
    }

    /// <summary>Requests a rotation as `cpctl certs rotate` does, unless one is under way.</summary>
    public void Request(string name) => Annotate($"{name}/{++_requests}");

    /// <summary>Requests a rotation to a provided CA, as `cpctl certs rotate --authorities` does.</summary>
    public async Task RequestAsync(string name, CaKeyPair brought)
    {
        var request = new RotationRequest(name, (++_requests).ToString(), brought.Fingerprint);
        await new UserSuppliedCaSecret(Cluster.Kubernetes).PutAsync(request, brought, default);
        Annotate(request.ToString());
    }

    public void Annotate(string request)
    {
        var controlPlane = Cluster.ControlPlane;
        controlPlane.Metadata.Annotations = new Dictionary<string, string> { [WellKnownNames.RotateAnnotation] = request };
        Cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, controlPlane);
    }

    /// <summary>A user deletes the ControlPlane and creates it again, without its status.</summary>
    public void RecreateControlPlane()
    {
        var metadata = Cluster.ControlPlane.Metadata with { Uid = "another", Generation = 1 };
        Cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, Cluster.ControlPlane with { Metadata = metadata, Status = null });
        ListVoters("cp1");
    }

    /// <summary>Writes <c>status.etcd</c>, as the membership controller does.</summary>
    public void ListVoters(params string[] names)
    {
        var status = (Cluster.ControlPlane.Status ?? new()) with { Etcd = new() { Members = [.. names.Select(Voter)] } };
        Cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, Cluster.ControlPlane with { Status = status });

        static EtcdMemberStatus Voter(string name) => new() { Name = name };
    }

    public Task<Secret?> ProvidedAsync() =>
        Cluster.Kubernetes.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, "brought-authority", default);

    /// <summary>A user changes <c>spec.encryption.resources</c>.</summary>
    public void Encrypt(params string[] resources)
    {
        var controlPlane = Cluster.ControlPlane;
        var spec = controlPlane.Spec with { Encryption = controlPlane.Spec.Encryption with { Resources = resources } };
        Cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, controlPlane with { Spec = spec });
    }

    /// <summary>A user names a KMS in <c>spec.encryption.kms</c>, or takes it away.</summary>
    public void EncryptBy(KmsSpec? kms)
    {
        var spec = Cluster.ControlPlane.Spec;
        Cluster.SetSpec(spec with { Encryption = spec.Encryption with { Kms = kms } });
    }

    public Task RotateAsync() =>
        Cluster.WithAsync(async caches =>
        {
            using var controller = new RotationController(
                Cluster.Kubernetes.For(RotationController.Declaration),
                new EventRecorder(Cluster.Kubernetes, "cpctl-operator", "cp1", Cluster.Time, NullLogger.Instance),
                caches.ControlPlanes,
                caches.Nodes,
                caches.KubeNodes,
                new ReencryptionClients(Values, work => work(Cluster.Kubernetes)),
                number => caches.Revisions.Find(number) is { } revision ? RevisionKeys.Of(revision) : null,
                new OperatorNodeIdentity(_nodes[0].Name, () => _nodes[0].Key, () => _nodes[0].Signers, RotatingNode.TestEndpoint),
                Cluster.Time,
                NullLogger<RotationController>.Instance
            );
            await controller.ReconcileAsync(TestContext.Current.CancellationToken);
        });

    /// <summary>The operator dies with its first write done.</summary>
    public async Task RotateAndDieAsync()
    {
        Cluster.Kubernetes.AfterPatch = path =>
        {
            Wrote(path);
            throw new TimeoutException("killed");
        };
        try
        {
            await RotateAsync();
        }
        catch (TimeoutException)
        {
            // as wanted
        }

        Cluster.Kubernetes.AfterPatch = Wrote;
    }

    public async Task RemoveAsync(RotatingNode node)
    {
        _nodes.Remove(node);
        _gone.Add(node);
        await new SignersSecretStore(Cluster.Kubernetes).RemoveAsync(node.Name, _nodes[0].Signers, default);
        await Cluster.Kubernetes.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, node.Name, default);
    }

    /// <summary>
    /// Adds a forged recipient to the Secret with the cluster's keys, as an attacker who can only write that Secret would.
    /// </summary>
    public async Task<SealingKey> PatchInABoxAsync(string name)
    {
        var intruder = SealingKey.Create();
        var box = SealedBox.Seal("nothing"u8, intruder.PublicKey, Initial.ClusterId, name);
        await PatchSignersAsync(new JsonObject { ["data"] = new JsonObject { [name] = Convert.ToBase64String(box) } });
        return intruder;
    }

    public Task PatchSignersAsync(JsonObject patch) =>
        Cluster.Kubernetes.MergePatchAsync(
            ResourceTypes.Secrets,
            WellKnownNames.SystemNamespace,
            WellKnownNames.SignersSecret,
            patch,
            default
        );

    public Secret Published() =>
        Cluster.Kubernetes.Get(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret);

    /// <summary>Removes all signatures and any memory of them, to simulate a cluster of an older cpctl.</summary>
    public async Task ForgetSignaturesAsync()
    {
        await PatchSignersAsync(
            new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { ["cpctl.dev/signed-boxes"] = null } } }
        );
        var old = JsonNode.Parse(Initial.ToJson())!.AsObject();
        old.Remove("authenticated");
        var signers = SignerSet.FromJson(Encoding.UTF8.GetBytes(old.ToJsonString()));
        var boxes = new JsonObject();
        foreach (var node in _nodes)
        {
            using var key = node.Key;
            signers.Save(node.Paths);
            boxes[node.Name] = Convert.ToBase64String(SealedBox.Seal(signers.ToJson(), key.PublicKey, signers.ClusterId, node.Name));
        }

        await PatchSignersAsync(new JsonObject { ["data"] = boxes });
    }

    private void Target(RotatingNode node)
    {
        var stored = Cluster.Node(node.Name);
        Cluster.Kubernetes.Put(
            ResourceTypes.ControlPlaneNodes,
            stored with
            {
                Spec = stored.Spec with { TargetRevision = Cluster.Revisions()[^1].Number },
            }
        );
    }

    /// <summary>A user stores a Secret and a ConfigMap, and a pod is given a token, by some API server.</summary>
    public void Use(RotatingNode node, int which)
    {
        if (node.Runs)
        {
            Values.Write($"/api/v1/namespaces/default/secrets/s{which % 5}", node);
            Cluster.Kubernetes.Put(ResourceTypes.Secrets, new Secret { Metadata = InDefault($"s{which % 5}") });
            Values.Write($"/api/v1/namespaces/default/configmaps/c{which % 5}", node);
            Cluster.Kubernetes.Put(ResourceTypes.ConfigMaps, new ConfigMap { Metadata = InDefault($"c{which % 5}") });
            Values.Sign(node);
        }

        static ObjectMeta InDefault(string name) => new() { Namespace = "default", Name = name };
    }

    /// <summary>Runs all nodes and controllers until nothing changes, advancing the clock through their waits.</summary>
    public async Task SettleAsync()
    {
        for (var round = 0; round < 12; round++)
        {
            Cluster.Time.Advance(TimeSpan.FromHours(4));
            await WorkAsync(rounds: 1);
        }
    }

    /// <summary>Lets every node and controller do all that it can without advancing the clock.</summary>
    public async Task WorkAsync(int rounds)
    {
        for (var round = 0; round < rounds; round++)
        {
            await RotateAsync();
            await Cluster.ReconcileRevisionsAsync();
            foreach (var node in _nodes)
            {
                Target(node);
                await node.ApplyAsync();
                await node.CheckCertificatesAsync();
                AssertTrust();
            }
        }
    }

    /// <summary>Asserts that every running component would accept the credentials of every other one.</summary>
    public void AssertTrust()
    {
        var running = _nodes.Where(node => node.Runs).ToList();
        foreach (var node in running)
        {
            foreach (var resource in new[] { "secrets", "configmaps" })
                Assert.Empty(Values.EncryptionKeysOf(resource).Except(node.Loaded!.ProvidersOf(resource), StringComparer.Ordinal));
            Assert.Empty(Values.TokenKeys.Except(node.Loaded!.Accepts, StringComparer.Ordinal));
        }

        foreach (var (client, server) in running.SelectMany(client => running.Select(server => (client, server))))
        {
            AssertAccepts(server.EtcdTrust, client.ShownToEtcd, $"{server.Name} refuses {client.Name}");
            AssertAccepts(server.ClusterTrust, client.ShownToCluster, $"{server.Name} refuses {client.Name}");
            AssertAccepts([server.FrontProxyTrust], [client.ShownToExtensions], $"{server.Name} refuses the front proxy of {client.Name}");
        }
    }

    public void Dispose()
    {
        foreach (var node in _nodes.Concat(_gone))
            node.Dispose();
    }

    private static void AssertAccepts(IEnumerable<string> bundles, IEnumerable<string> leaves, string failure) =>
        Assert.All(bundles, bundle => Assert.All(leaves, leaf => Assert.True(RotatingNode.Trusts(bundle, leaf), failure)));

    /// <summary>Whichever API server the load balancer chose.</summary>
    private void Wrote(string path)
    {
        var running = _nodes.Where(node => node.Runs).ToList();
        Values.Write(path, running[path.Length % running.Count]);
    }

    private async Task JoinAsync(string name)
    {
        var node = new RotatingNode(Cluster, name, Initial.ClusterId);
        _nodes.Add(node);
        using var key = node.Key;
        Assert.True(await new SignersSecretStore(Cluster.Kubernetes).PutAsync(Initial, name, key.PublicKey, default));
        await node.JoinAsync(Cluster.Revisions()[^1].Number);
    }
}
