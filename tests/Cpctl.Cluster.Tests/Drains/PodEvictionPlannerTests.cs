using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Drains;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.Drains;

[Trait("Category", "Unit")]
public sealed class PodEvictionPlannerTests
{
    [Theory]
    [InlineData("ReplicaSet", "Running", null, true)]
    [InlineData("StatefulSet", "Pending", "a", true)]
    [InlineData("ReplicaSet", "Running", "another", false)]
    [InlineData("Job", "Succeeded", null, false)]
    [InlineData("DaemonSet", "Running", null, false)]
    [InlineData("Node", "Running", null, false)]
    [InlineData(null, "Running", null, false)]
    public void Remaining_ArePodsThatWereThereAndComeBackElsewhere(string? owner, string phase, string? listed, bool leaves)
    {
        var drain = new NodeDrain { Pods = listed is null ? null : [listed] };

        Assert.Equal(leaves, PodEvictionPlanner.Remaining(drain, [TestPods.Pod("a", owner, phase)]).Count > 0);
    }

    [Theory]
    [InlineData(0, 99, "Wait", NodeDrain.Done, null)]
    [InlineData(1, 14, "Proceed", NodeDrain.Evicting, "pod default/p0 stays")]
    [InlineData(1, 15, "Proceed", NodeDrain.Done, "pod default/p0 stays")]
    [InlineData(5, 15, "Wait", NodeDrain.Blocked, "pod default/p0 stays; pod default/p1 stays; pod default/p2 stays; 2 more")]
    public void After_EndsWithTheLastPodOrAsThePoolSays(int pods, int minutes, string afterTimeout, string state, string? message)
    {
        var drain = PodEvictionPlanner.After(
            new NodeDrain { Since = DateTimeOffset.UnixEpoch },
            [.. Enumerable.Range(0, pods).Select(i => (TestPods.Pod($"p{i}", "ReplicaSet", "Running"), "stays"))],
            new DrainSpec { AfterTimeout = afterTimeout },
            DateTimeOffset.UnixEpoch.AddMinutes(minutes)
        );

        Assert.Equal((state, message, pods), (drain.State, drain.Message, drain.Pods!.Count));
    }
}
