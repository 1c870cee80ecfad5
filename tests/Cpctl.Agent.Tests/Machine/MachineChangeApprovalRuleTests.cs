using Cpctl.Agent.Machine;
using Cpctl.Agent.Tests.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Agent.Tests.Machine;

/// <summary>What keeps two control-plane nodes from going down together: the operator's side and the agent's.</summary>
[Trait("Category", "Unit")]
public sealed class MachineChangeApprovalRuleTests
{
    [Theory]
    [InlineData(MachinePhases.Verifying, null, "c", null, "c approved")]
    [InlineData(MachinePhases.FallingBack, null, "c", null, "c approved")]
    [InlineData(MachinePhases.Applying, null, "old", null, "c")]
    [InlineData(MachinePhases.Failed, null, "c", null, null)]
    [InlineData(MachinePhases.Unavailable, null, "c", null, null)]
    [InlineData(MachinePhases.RebootRequired, NodeDrain.Blocked, "c", null, null)]
    [InlineData(MachinePhases.RebootRequired, NodeDrain.Done, "c", null, "r")]
    [InlineData(MachinePhases.Verifying, NodeDrain.Done, "r", null, "r approved")]
    [InlineData(MachinePhases.Applied, NodeDrain.Evicting, "r", null, "r approved")]
    [InlineData(MachinePhases.Applied, NodeDrain.Done, "r", "r", null)]
    public void Operator_CountsWhatMayTakeTheMachineDown(string phase, string? drain, string allowed, string? rebooted, string? expected)
    {
        var node = new ControlPlaneNode
        {
            Metadata = new ObjectMeta { Name = "cp1" },
            Spec = Spec(NodeRoles.ControlPlane, drain, allowed),
            Status = new()
            {
                Machine = new()
                {
                    Id = "c",
                    Phase = phase,
                    Rebooted = rebooted,
                },
            },
        };

        var read = RolloutNodeList.Read([node], new ControlPlane(), DateTimeOffset.UnixEpoch)[0];

        Assert.Equal(expected, read.RequestIsAllowed ? $"{read.Request?.Id} approved" : read.Request?.Id);
        Assert.Equal(expected is not null, read.Request is { StopsEtcd: true });
    }

    [Theory]
    [InlineData(NodeRoles.ControlPlane, NodeDrain.Done, "c", 2, true, false)]
    [InlineData(NodeRoles.ControlPlane, NodeDrain.Done, "r", 2, false, true)]
    [InlineData(NodeRoles.ControlPlane, NodeDrain.Done, null, 2, false, false)]
    [InlineData(NodeRoles.Worker, NodeDrain.Done, null, 2, true, true)]
    [InlineData(NodeRoles.Worker, NodeDrain.Blocked, null, 1, false, false)]
    public void Agent_ActsOnlyWhenDrainedAndApproved(
        string role,
        string drain,
        string? allowed,
        long lastGood,
        bool configures,
        bool reboots
    )
    {
        var spec = Spec(role, drain, allowed);
        var node = Observations.Settled with { LastGood = lastGood };

        Assert.Equal(
            (configures, reboots),
            (MachineChangeApprovalRule.MayConfigure(spec, node), MachineChangeApprovalRule.MayReboot(spec, node))
        );
    }

    private static ControlPlaneNodeSpec Spec(string role, string? drain, string? allowed) =>
        new()
        {
            Role = role,
            PoolMachine = new() { Id = "c" },
            Reboot = drain is null ? null : new() { Id = "r" },
            Drain = drain is null ? null : new() { State = drain },
            AllowedRestart = allowed,
        };
}
