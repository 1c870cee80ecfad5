using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Caches;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.StaticPods.Tests.Caches;

[Trait("Category", "Unit")]
public sealed class HeartbeatFilterTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(NodeRoles.Worker, 30, 0, true)]
    [InlineData(NodeRoles.ControlPlane, 30, 0, false)]
    [InlineData(NodeRoles.Worker, 100, 0, false)]
    [InlineData(NodeRoles.Worker, null, 0, false)]
    [InlineData(NodeRoles.Worker, 30, null, false)]
    [InlineData(NodeRoles.Worker, 30, 100, false)]
    public void OfAgent_NothingButAHeartbeat_IsRoutineOfAWorkerThatStaysAlive(string role, int? before, int? after, bool expected) =>
        Assert.Equal(expected, HeartbeatFilter.OfAgent(Node(before, role), Node(after, role), Now));

    [Fact]
    public void OfAgent_AnythingBesidesTheHeartbeat_IsNews()
    {
        Action<ControlPlaneNode>[] edits =
        [
            node => node.Status!.Components[0].Ready = false,
            node => node.Spec.Leave = true,
            node => node.Metadata.Uid = "made again",
        ];

        Assert.All(edits, edit =>
        {
            var after = Node(0);
            edit(after);
            Assert.False(HeartbeatFilter.OfAgent(Node(30), after, Now));
        });
    }

    [Theory]
    [InlineData(ConditionStatus.True, true)]
    [InlineData(ConditionStatus.Unknown, false)]
    public void OfKubelet_AnotherVersion_IsRoutineWhileAllThatIsReadStays(string ready, bool expected)
    {
        static KubeNode Kube(string version, string ready) =>
            new()
            {
                Metadata = { ResourceVersion = version },
                Status = new KubeNodeStatus { Conditions = [new Condition { Type = "Ready", Status = ready }] },
            };

        Assert.Equal(expected, HeartbeatFilter.OfKubelet(Kube("1", ConditionStatus.True), Kube("2", ready)));
    }

    [Theory]
    [InlineData(WatchEventType.Modified, true)]
    [InlineData(WatchEventType.Deleted, false)]
    public void ForgetDeleted_ANodeWithAWrongClock_IsKnownUntilItIsDeleted(WatchEventType type, bool isKnown)
    {
        var clocks = new NodeClocks(new FakeTimeProvider(Now));
        clocks.Receive(Node(3630));
        var node = clocks.Receive(Node(3600));

        clocks.ForgetDeleted(new InformerChange<ControlPlaneNode>(type, node, node));

        Assert.Equal(isKnown, clocks.OffsetOf("w1") is not null);
    }

    private static ControlPlaneNode Node(int? secondsAgo, string role = NodeRoles.Worker) =>
        new()
        {
            Metadata = { Name = "w1", ResourceVersion = $"{1000 - secondsAgo}" },
            Spec = { Role = role },
            Status = new ControlPlaneNodeStatus
            {
                Components = [new ComponentStatus { Name = "kubelet", Ready = true }],
                LastHeartbeat = secondsAgo is { } seconds ? Now.AddSeconds(-seconds) : null,
            },
        };
}
