using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

[Trait("Category", "Unit")]
public sealed class DisruptionGateTests
{
    private static readonly string[] OfAgents =
    [
        DisruptionKinds.Rollout,
        DisruptionKinds.Restart,
        DisruptionKinds.Reboot,
        DisruptionKinds.MachineTrial,
    ];

    private static readonly string[] Removals = [DisruptionKinds.Removal, DisruptionKinds.Repair];
    private static readonly string[] Operations = [.. OfAgents, .. Removals, DisruptionKinds.Defragmentation, DisruptionKinds.Restore];

    /// <summary>On its own node, an agent's work gives way to a newer request of its kind, and to the removal of the member.</summary>
    [Theory]
    [InlineData("cp1")]
    [InlineData("cp2")]
    public void Ask_EveryPairOfOperations_TheSecondWaitsUntilTheFirstHasEnded(string node)
    {
        var free = Rollout.FreeGate(true, true, true);
        Assert.All(Operations.SelectMany(first => Operations.Select(second => (First: first, Second: second))), pair =>
        {
            var (holder, next) = (new DisruptionRequest("cp1", pair.First, "1"), new DisruptionRequest(node, pair.Second, "2"));
            var givesWay = node == "cp1" && OfAgents.Contains(pair.First) && (pair.Second == pair.First || Removals.Contains(pair.Second));

            var (decision, record) = DisruptionGate.Ask(free with { Record = DisruptionGate.Ask(free, holder).Record }, next);

            Assert.Equal(givesWay ? DisruptionBlocker.None : DisruptionBlocker.GrantHeld, decision.Rule);
            Assert.Equal(givesWay ? next : holder, record.Holder?.Claim);
            Assert.True(DisruptionGate.Decide(free with { Record = record.Without(holder) }, next).IsAllowed);
        });
    }

    [Theory]
    [InlineData(DisruptionKinds.Reboot, "cp2", 0, false, true)]
    [InlineData(DisruptionKinds.MachineTrial, "cp2", 3, true, true)]
    [InlineData(DisruptionKinds.Reboot, "cp2", 3, false, false)] // It is back, and keeps the grant until it votes.
    [InlineData(DisruptionKinds.Reboot, "cp1", 0, true, false)]
    [InlineData(DisruptionKinds.Rollout, "cp2", 0, true, false)]
    public void MayGoDown_OnlyBeforeItsOwnRebootOrInAShutdown(string operation, string node, int renewals, bool isConfirmed, bool expected)
    {
        var holder = DisruptionQueueEntry.Of(new(node, operation, "1"), default) with { Renewals = renewals, IsConfirmed = isConfirmed };
        var record = new DisruptionGateState { Holder = holder };

        Assert.Equal(expected, DisruptionGate.MayGoDown(record, DisruptionApiInputs.None, "cp2"));
        Assert.True(DisruptionGate.MayGoDown(record, DisruptionApiInputs.None with { ShuttingDown = ["cp2"] }, "cp2"));
    }
}
