using System.Text.Json.Nodes;
using Cpctl.StaticPods.Reservations;

namespace Cpctl.StaticPods.Tests.Reservations;

[Trait("Category", "Unit")]
public sealed class NodeCapacityTests
{
    private const long Mi = 1 << 20;

    [Theory]
    [InlineData("100m", 1000, 100)]
    [InlineData("2", 1000, 2000)]
    [InlineData("0.5", 1000, 500)]
    [InlineData("100u", 1000, 1)]
    [InlineData("2000000n", 1000, 2)]
    [InlineData("129e6", 1, 129_000_000)]
    [InlineData("129M", 1, 129_000_000)]
    [InlineData("1.5Gi", 1, 1536 * Mi)]
    [InlineData("8039024Ki", 1, 8039024L * 1024)]
    [InlineData("999E", 1000, long.MaxValue >> 12)]
    [InlineData("much", 1, 0)]
    [InlineData("", 1, 0)]
    public void Parse_Quantity_IsRoundedUp(string text, int scale, long expected) =>
        Assert.Equal(expected, ResourceAmounts.Parse(text, scale));

    [Theory]
    [InlineData("containers: [{}]", 0)]
    [InlineData("containers: [C100, C200]", 300)]
    [InlineData("containers: [C100], initContainers: [C200]", 200)]
    [InlineData("containers: [C200], initContainers: [{restartPolicy: Always, resources: {requests: {cpu: 50m}}}, C100]", 250)]
    [InlineData("containers: [C100], initContainers: [{restartPolicy: Always, resources: {requests: {cpu: 50m}}}, C200]", 250)]
    [InlineData("containers: [C100], resources: {requests: {cpu: 1}}, overhead: {cpu: 10m}", 1010)]
    public void OfManifest_Pod_RequestsWhatTheKubeletCounts(string spec, long cpu)
    {
        var text = spec.Replace("C100", "{resources: {requests: {cpu: 100m}}}", StringComparison.Ordinal)
            .Replace("C200", "{resources: {requests: {cpu: 200m}}}", StringComparison.Ordinal);

        Assert.Equal(new ResourceAmounts(cpu, 0, 1), ResourceAmounts.OfManifest($"spec: {{{text}}}"));
    }

    [Fact]
    public void Of_NodeWithPods_LeavesOutEndedPodsAndIgnoredMirrors()
    {
        var node = JsonNode.Parse(
            """{"metadata": {"name": "cp1"}, "status": {"capacity": {"cpu": "4"}, "allocatable": {"cpu": "2", "pods": "10"}}}"""
        )!;
        JsonArray items = [Pod("web", "Pending"), Pod("job", "Succeeded"), Pod("own-cp1"), Mirror("own-cp1"), Mirror("haproxy-cp1")];

        var room = NodeCapacity.Of(node, new JsonObject { ["items"] = items }, name => name == "own");

        Assert.Equal(new NodeCapacity(new(4000, 0, 0), new(1700, 0, 7)), room);
    }

    [Theory]
    [InlineData("kind: KubeletConfiguration", "", 4000, 900, 110)]
    [InlineData("{kubeReserved: {cpu: 500m}, systemReserved: {cpu: 1, memory: 100Mi}, maxPods: 20}", "", 2500, 800, 20)]
    [InlineData("{kubeReserved: {cpu: 500m}, reservedSystemCPUs: '0-1,3', podsPerCore: 5}", "", 1000, 900, 20)]
    [InlineData("evictionHard: {nodefs.available: 5%}", "", 4000, 1000, 110)]
    [InlineData("evictionHard: {memory.available: 25%}", "", 4000, 750, 110)]
    [InlineData("maxPods: 20", "A=\"--max-pods=30 --kube-reserved=cpu=1 --eviction-hard=memory.available<1Mi\"", 3000, 999, 30)]
    public void Allocatable_KubeletSettings_LeaveThisForPods(string configuration, string environment, long cpu, long mebibytes, long pods)
    {
        var left = KubeletAllocatable.Allocatable(new(4000, 1000 * Mi, 110), configuration, environment);

        Assert.Equal(new ResourceAmounts(cpu, mebibytes, pods), left with { Memory = left.Memory / Mi });
    }

    private static JsonObject Pod(string name, string phase = "Running") =>
        new()
        {
            ["metadata"] = new JsonObject { ["name"] = name },
            ["spec"] = JsonNode.Parse("""{"containers": [{"resources": {"requests": {"cpu": "100m"}}}]}"""),
            ["status"] = new JsonObject { ["phase"] = phase },
        };

    private static JsonObject Mirror(string name)
    {
        var pod = Pod(name);
        pod["metadata"]!["annotations"] = new JsonObject { ["kubernetes.io/config.mirror"] = "hash" };
        return pod;
    }
}
