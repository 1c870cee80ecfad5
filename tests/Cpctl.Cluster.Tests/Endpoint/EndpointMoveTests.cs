using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Endpoint;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Endpoint;

[Trait("Category", "Unit")]
public sealed class EndpointMoveTests
{
    private const string Old = "10.0.0.1:6443";
    private const string New = "10.0.0.10:6443";

    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    [Theory]
    [InlineData("reaches reaches reaches", false, null)]
    [InlineData("silent reaches silent", false, null)]
    [InlineData("silent silent reaches", false, "no control-plane node")]
    [InlineData("reaches behind reaches", false, "certificate with 10.0.0.10 on cp2")]
    [InlineData("reaches unserved reaches", true, "certificate with 10.0.0.10 on cp2")]
    [InlineData("reaches reaches untried", false, "waiting for w3")]
    [InlineData("reaches reaches fails", false, "w3 can't reach the API at 10.0.0.10:6443: refused")]
    [InlineData("fails fails reaches", true, null)]
    [InlineData("fails fails fails", true, "cp1, cp2, w3 can't reach")]
    [InlineData("reaches reaches dependent", true, "w3 can't reach")]
    [InlineData("reaches reaches misled", true, "from w3, it leads to a server")]
    public void Of_ReportsOfNodes_AllowOrNameTheObstacle(string states, bool isPartial, string? expected)
    {
        var controlPlane = new ControlPlane { Spec = { ControlPlaneEndpoint = New } };
        controlPlane.Metadata.Annotations = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            [EndpointMove.PartialAnnotation] = isPartial ? New : "earlier:6443",
        };

        AssertObstacle(expected, controlPlane, Old, states);
    }

    [Theory]
    [InlineData("lb:6443", New, "other", "kubeconfigs that name lb")]
    [InlineData("lb:6443", New, "lb", null)]
    [InlineData("10.0.0.10:443", New, "other", null)]
    [InlineData("10.0.0.1:8443", New, "other", "kubeconfigs that name 10.0.0.1 ")]
    [InlineData(Old, "127.0.0.1:7443", "other", "loopback")]
    [InlineData(Old, "localhost:7443", "other", "loopback")]
    [InlineData(Old, "[::]:7443", "other", "loopback")]
    [InlineData(Old, "10.0.0.2:6444", "other", "use port 6443")]
    [InlineData(Old, "api:6443", "other", "waiting for a certificate with api")]
    public void Of_Spec_AllowsOrNamesTheObstacle(string from, string to, string name, string? expected) =>
        AssertObstacle(expected, new ControlPlane { Spec = { ControlPlaneEndpoint = to, CertSANs = [name] } }, from, "reaches reaches");

    [Fact]
    public async Task Revisions_OtherEndpoint_NameFirstThenEndpointWhichOutlivesSpecAndStatus()
    {
        var spec = TestSpecs.Spec() with
        {
            ControlPlaneEndpoint = null,
            VirtualIP = new VirtualIPSpec { Address = "10.0.0.10" },
        };
        await _cluster.ReconcileRevisionsAsync();
        _cluster.SetSpec(spec with { ControlPlaneEndpoint = New });
        Assert.Equal((2, Old), await ReconcileAsync());
        Assert.Contains("10.0.0.10", NodeSettings.Of(_cluster.Revisions()[1]).CertSANs);

        Nodes("fails");
        Assert.Equal((2, Old), await ReconcileAsync());
        Nodes("reaches");
        Assert.Equal((3, New), await ReconcileAsync());

        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, _cluster.ControlPlane with { Status = null });
        _cluster.SetSpec(spec);
        Assert.Equal((3, New), await ReconcileAsync());

        // No node has committed the move, and the spec names another endpoint: the address is in use all the same.
        _cluster.SetSpec(spec with { ControlPlaneEndpoint = Old, VirtualIP = null });
        Assert.Equal((3, New), await ReconcileAsync());
    }

    [Theory]
    [InlineData("reaches silent reaches", "True AsExpected 2 of 3 nodes reach the API at 10.0.0.10:6443")]
    [InlineData("untried silent", "Unknown Starting no node has tried the endpoint yet")]
    [InlineData("reaches reaches fails", "False PartlyUnreachable w3 can't reach the API at 10.0.0.10:6443: refused")]
    [InlineData("fails fails fails fails", "False Unreachable cp1, cp2, w3 and 1 more can't reach the API at 10.0.0.10:6443: refused")]
    public void EndpointReachable_ReportsOfNodes_IsAboutTheEndpointInUse(string states, string expected)
    {
        var controlPlane = new ControlPlane
        {
            Spec = { ControlPlaneEndpoint = "typo:6443" },
            Status = new() { Endpoint = New },
        };

        var verdict = new EndpointReachableRule(() => Nodes(states)).Decide(controlPlane, _cluster.Time.GetUtcNow())!;

        Assert.Equal(expected, $"{verdict.Status} {verdict.Reason} {verdict.Message}");
    }

    private void AssertObstacle(string? expected, ControlPlane controlPlane, string from, string states)
    {
        var settings = new ControlPlaneSpec { ControlPlaneEndpoint = from, CertSANs = ["10.0.0.10"] };
        var obstacle = EndpointMove.Of(controlPlane, 2, settings, Nodes(states), _cluster.Time.GetUtcNow())!.Obstacle;
        if (expected is null)
            Assert.Null(obstacle);
        else
            Assert.Contains(expected, obstacle, StringComparison.Ordinal);
    }

    private async Task<(int Revisions, string? Endpoint)> ReconcileAsync()
    {
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReconcileStatusAsync();
        return (_cluster.Revisions().Count, _cluster.ControlPlane.Endpoint);
    }

    /// <summary>Creates one node for each word of the states: cp1, cp2, and then workers.</summary>
    private ControlPlaneNode[] Nodes(string states) => [.. states.Split(' ').Select(Node)];

    private ControlPlaneNode Node(string state, int index)
    {
        var name = $"{(index < 2 ? "cp" : "w")}{index + 1}";
        _cluster.PutNode(
            name,
            target: 2,
            runs: state == "behind" ? 1 : 2,
            role: index < 2 ? NodeRoles.ControlPlane : NodeRoles.Worker,
            clock: TimeSpan.FromHours(state == "silent" ? -1 : 0),
            capabilities: state == "dependent" ? [] : null
        );
        var node = _cluster.Node(name);
        var report = new ApiReachabilityStatus
        {
            Endpoint = state == "untried" ? Old : New,
            Problem = state is "fails" or "silent" or "dependent" ? "refused" : null,
            Fingerprint = state == "misled" ? "of a copy" : "of cp1",
        };
        node.Status!.Endpoints = [report];
        node.Status.Certificates = [node.Status.Certificates[0] with { Fingerprint = $"of {name}", Served = state != "unserved" }];
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        return node;
    }
}
