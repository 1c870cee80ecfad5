using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Nodes;

namespace Cpctl.Cluster.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class WorkerRemovalPlannerTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(true, 600, null)] // silent, but its Node was not deleted
    [InlineData(false, 50, 70)] // its Node was deleted by mistake: its agent is alive
    [InlineData(false, 600, -480)]
    public void UntilGone_HeardOf_EndsWhenItsNodeIsDeletedAndItIsSilent(bool registered, int silentSeconds, int? seconds) =>
        Assert.Equal(
            seconds,
            WorkerRemovalPlanner.UntilGone(Worker(Now.AddDays(-1), Now.AddSeconds(-silentSeconds)), registered, Now)?.TotalSeconds
        );

    [Theory]
    [InlineData(10, 50)] // it is just joining
    [InlineData(120, -60)]
    public void UntilGone_NeverHeardOf_EndsAnHourAfterItsJoinBegan(int age, int minutes) =>
        Assert.Equal(
            minutes,
            WorkerRemovalPlanner.UntilGone(Worker(Now.AddMinutes(-age), heard: null), isRegistered: false, Now)?.TotalMinutes
        );

    private static ControlPlaneNode Worker(DateTimeOffset admitted, DateTimeOffset? heard) =>
        new()
        {
            Metadata = new ObjectMeta { Name = "w1", CreationTimestamp = admitted },
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker },
            Status = heard is null ? null : new ControlPlaneNodeStatus { LastHeartbeat = heard },
        };
}
