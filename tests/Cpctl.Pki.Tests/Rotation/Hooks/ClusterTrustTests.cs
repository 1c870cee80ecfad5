using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Pki.Tests.Rotation.Hooks;

/// <summary>Tests which parties other than control-plane nodes a rotation of the cluster CA waits for.</summary>
[Trait("Category", "Unit")]
public sealed class ClusterTrustTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero));
    private readonly KeyRotationStrategy _line = RotationStrategies.Find(RotationName.Cluster)!;
    private readonly List<ControlPlaneNode> _cached = [];
    private readonly SignerSet _published;
    private readonly ClusterCaRotationHooks _sut;

    public ClusterTrustTests()
    {
        _published = _line.Publish(_node.Signers, _node.Settings, _node.Time);
        _sut = new ClusterCaRotationHooks(_api, new WorkerTrustStateReader(_api, () => [], () => _cached), _time);
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Others_RegisteredOrAdmittedWorker_CountsAlthoughItReportsNothing()
    {
        _api.Put(ResourceTypes.Nodes, new KubeNode { Metadata = new ObjectMeta { Name = "w1" } });
        _api.Put(ResourceTypes.ControlPlaneNodes, NodeObjects.Worker("w2"));
        _api.Put(ResourceTypes.Nodes, new KubeNode { Metadata = new ObjectMeta { Name = "cp1" } });
        _api.Put(ResourceTypes.ControlPlaneNodes, NodeObjects.ControlPlane("cp1"));
        var others = await _sut.OthersAsync(Context(_published), Cancellation);
        Assert.Equal(["w1", "w2"], others.Select(other => other.Name).Order(StringComparer.Ordinal));
        Assert.All(others, other => Assert.Null(other.Accepts));
    }

    [Fact]
    public async Task Others_WorkerReports_StandsByItsKeysAndCertificates()
    {
        var ring = _line.Of(_published);
        var status = Reporting(ring.Active, ring.Next);
        status.Certificates = [new CertificateStatus { Name = "kubelet", SignedBy = ring.Active }];
        _api.Put(ResourceTypes.ControlPlaneNodes, NodeObjects.Worker("w1", status));
        var worker = Assert.Single(await _sut.OthersAsync(Context(_published), Cancellation));
        Assert.True(worker.IsReadyFor(ring.Next!));
        Assert.False(worker.HasMovedTo(ring.Next!));
    }

    [Fact]
    public async Task Others_CachedWorkerLags_ListsNodesOnlyOnceItIsReady()
    {
        _api.Put(ResourceTypes.ControlPlaneNodes, NodeObjects.Worker("uncached"));
        var lists = 0;
        _api.Refuse = (verb, path) =>
        {
            lists += verb == "list" && path.EndsWith("nodes", StringComparison.Ordinal) ? 1 : 0;
            return null;
        };
        var context = Context(_line.Activate(_published));
        _cached.Add(NodeObjects.Worker("w1"));
        Assert.Equal("w1", Assert.Single(await _sut.OthersAsync(context, Cancellation)).Name);
        Assert.Equal(0, lists);

        _cached[0] = NodeObjects.Worker("w1", Reporting(context.KeyRing.Active));
        Assert.Equal("uncached", Assert.Single(await _sut.OthersAsync(context, Cancellation)).Name);
        Assert.Equal(2, lists);
    }

    [Fact]
    public async Task Others_PodsCopyLags_IsNamedUntilItHasTheNext()
    {
        Copy("default", _node.Signers.Cluster.Bundle);
        Copy("kube-system", _node.Signers.Cluster.Bundle);
        var behind = Assert.Single(await _sut.OthersAsync(Context(_published), Cancellation));
        Assert.Contains("kube-root-ca.crt and 1 more", behind.Name, StringComparison.Ordinal);
        Assert.False(behind.IsReadyFor(_line.Of(_published).Next!));

        Copy("default", _published.Cluster.Bundle);
        Copy("kube-system", _published.Cluster.Bundle);
        Assert.Empty(await _sut.OthersAsync(Context(_published), Cancellation));

        var dropped = _line.Drop(_line.Activate(_published));
        Assert.Contains(await _sut.OthersAsync(Context(dropped), Cancellation), other =>
            other.Name.Contains("kube-root-ca.crt", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Others_TokenSecretLags_IsNamed()
    {
        _api.Put(
            ResourceTypes.Secrets,
            new Secret
            {
                Metadata = new ObjectMeta { Name = "default-token-x", Namespace = "default" },
                Type = "kubernetes.io/service-account-token",
                Data = new Dictionary<string, byte[]>(StringComparer.Ordinal)
                {
                    ["ca.crt"] = Encoding.ASCII.GetBytes(_node.Signers.Cluster.Bundle),
                },
            }
        );
        Assert.Equal("Secret default/default-token-x", Assert.Single(await _sut.OthersAsync(Context(_published), Cancellation)).Name);
    }

    [Fact]
    public async Task Publish_ClusterInfoNamesOthers_NamesThoseOfTheSignersAndKeepsTheRest()
    {
        var info = ClusterInfo.Of("kubernetes", "10.0.0.1:6443", _node.Signers.Cluster.Bundle, _node.Signers.ClusterId);
        _api.Put(ResourceTypes.ConfigMaps, info.Deserialize(ResourceTypes.ConfigMaps.Json)!);
        await _sut.PublishAsync(Context(_published), Cancellation);
        var stored = await _api.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, Cancellation);
        Assert.Equal(_published.Cluster.Bundle, ClusterInfo.AuthoritiesOf(stored));
        Assert.Equal(_node.Signers.ClusterId.ToString(), stored!.Data!["clusterId"]);
        Assert.Contains("https://10.0.0.1:6443", stored.Data["kubeconfig"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(5, 1)]
    [InlineData(6, 0)]
    public async Task Remaining_ConnectionsOfTheOldCertificates_LastForMinutes(int minutes, int uses)
    {
        var context = Context(_line.Activate(_published));
        context = context with { Rotation = context.Rotation with { MovedAt = _time.GetUtcNow() } };
        _time.Advance(TimeSpan.FromMinutes(minutes));
        Assert.Equal(uses, (await _sut.RemainingAsync(context, Cancellation)).Count);
    }

    private ControlPlaneNodeStatus Reporting(string active, string? next = null)
    {
        var line = new KeyRingStatus
        {
            Name = RotationName.Cluster,
            Active = active,
            Next = next,
        };
        return new()
        {
            LastHeartbeat = _time.GetUtcNow(),
            Keys = new ClusterKeysStatus { Lines = [line] },
        };
    }

    private RotationContext Context(SignerSet signers) =>
        new(new ControlPlane(), new KeyRotationStatus { Id = "1", Name = RotationName.Cluster }, signers, _line.Of(signers));

    private void Copy(string ns, string bundle) =>
        _api.Put(
            ResourceTypes.ConfigMaps,
            new ConfigMap
            {
                Metadata = new ObjectMeta { Name = "kube-root-ca.crt", Namespace = ns },
                Data = new Dictionary<string, string>(StringComparer.Ordinal) { ["ca.crt"] = bundle },
            }
        );
}
