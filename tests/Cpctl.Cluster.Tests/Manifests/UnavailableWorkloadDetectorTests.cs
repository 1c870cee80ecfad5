using System.Text.Json.Nodes;
using Cpctl.Cluster.Manifests;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.Manifests;

[Trait("Category", "Unit")]
public sealed class UnavailableWorkloadDetectorTests
{
    private static readonly ManifestObjectReference Proxy = new("apps/v1", "DaemonSet", "kube-system", "kube-proxy");

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(
        """{"apiVersion":"apps/v1","kind":"DaemonSet","status":{"desiredNumberScheduled":3,"updatedNumberScheduled":3}}""",
        "missing"
    )]
    [InlineData(
        """{"apiVersion":"apps/v1","kind":"DaemonSet","status":{"desiredNumberScheduled":3,"updatedNumberScheduled":3,"numberAvailable":1}}""",
        "incomplete"
    )]
    [InlineData(
        """{"apiVersion":"apps/v1","kind":"DaemonSet","status":{"desiredNumberScheduled":3,"updatedNumberScheduled":1,"numberAvailable":3}}""",
        "incomplete"
    )]
    [InlineData(
        """{"apiVersion":"apps/v1","kind":"DaemonSet","status":{"desiredNumberScheduled":3,"updatedNumberScheduled":3,"numberAvailable":3}}""",
        "complete"
    )]
    [InlineData("""{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"generation":1}}""", "incomplete")]
    [InlineData("""{"apiVersion":"apps/v1","kind":"Deployment","spec":{"replicas":2},"status":{"updatedReplicas":2}}""", "missing")]
    [InlineData("""{"apiVersion":"apps/v1","kind":"Deployment","spec":{"replicas":0}}""", "complete")]
    [InlineData(
        """{"apiVersion":"apps/v1","kind":"StatefulSet","spec":{"replicas":1},"status":{"updatedReplicas":1,"readyReplicas":1}}""",
        "complete"
    )]
    [InlineData("""{"apiVersion":"example.org/v1","kind":"Deployment","spec":{"replicas":2}}""", null)]
    [InlineData("""{"apiVersion":"v1","kind":"ConfigMap"}""", null)]
    public void Of_StoredObject_TellsWhatItsPodsAre(string stored, string? expected)
    {
        var pods = WorkloadPodCounts.Of(JsonNode.Parse(stored)!.AsObject());
        Assert.Equal(
            expected,
            pods is null ? null
                : pods.AreComplete ? "complete"
                : pods.AreMissing ? "missing"
                : "incomplete"
        );
    }

    [Fact]
    public void Tell_PodsStartInTime_SaysNothing()
    {
        var stopped = new UnavailableWorkloadDetector(() => false, _time);
        Assert.Empty(Observe(stopped, Proxy));
        _time.Advance(TimeSpan.FromSeconds(90));
        Assert.Empty(Observe(stopped));
        _time.Advance(TimeSpan.FromSeconds(90));

        // A later fault has its own time.
        Assert.Empty(Observe(stopped, Proxy));
    }

    [Fact]
    public void Tell_NoPodForLong_NamesTheWorkload()
    {
        var stopped = new UnavailableWorkloadDetector(() => false, _time);
        Observe(stopped, Proxy);
        _time.Advance(TimeSpan.FromMinutes(2));

        Assert.Equal(["DaemonSet kube-system/kube-proxy has 0 of 3 pods available"], Observe(stopped, Proxy));
    }

    [Theory]
    [InlineData("false", 0)]
    [InlineData("true", 1)]
    public void Observe_NoNetworkPlugin_ExpectsOnlyPodsOfTheHostNetwork(string hostNetwork, int expected)
    {
        var stored = JsonNode.Parse("""{"apiVersion":"apps/v1","kind":"Deployment","spec":{"replicas":1,"template":{"spec":{}}}}""")!;
        stored["spec"]!["template"]!["spec"]!["hostNetwork"] = JsonNode.Parse(hostNetwork);
        var workloads = new Dictionary<ManifestObjectReference, WorkloadPodCounts> { [Proxy] = WorkloadPodCounts.Of(stored.AsObject())! };
        var stopped = new UnavailableWorkloadDetector(() => true, _time);
        stopped.Observe(workloads);
        _time.Advance(TimeSpan.FromMinutes(2));

        Assert.Equal(expected, stopped.Observe(workloads).Count);
    }

    private static IReadOnlyList<string> Observe(UnavailableWorkloadDetector stopped, params IEnumerable<ManifestObjectReference> found) =>
        stopped.Observe(found.ToDictionary(one => one, _ => new WorkloadPodCounts(Desired: 3, Available: 0, IsUpdated: true)));
}
