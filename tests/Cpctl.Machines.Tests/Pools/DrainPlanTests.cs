using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Pools;
using CsCheck;

namespace Cpctl.Machines.Tests.Pools;

[Trait("Category", "Unit")]
public sealed class DrainPlanTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);

    [Fact]
    public void Next_InAnyCluster_UsesAllTheRoomAndNoMore() =>
        Gen.Select(
                Gen.OneOf(NodeRoles.ControlPlane, NodeRoles.Worker),
                Gen.OneOf<string?>(null, "two"),
                Gen.OneOf<string?>(null, null, null, NodeDrain.Blocked, NodeDrain.Done),
                Gen.Bool,
                Gen.OneOf(0, 0, 0, 10)
            )
            .Array[1, 9]
            .Seeded()
            .Sample(
                cases =>
                {
                    var nodes = cases
                        .Select((one, i) => Node($"n{i}", one.Item1, one.Item2, one.Item3, silentMinutes: one.Item5))
                        .ToArray();
                    var reasons = nodes.Where((_, i) => cases[i].Item4).ToDictionary(node => node.Metadata.Name!, _ => "why");

                    var changes = DrainPlan.Next(nodes, reasons, pool => pool is null ? 1 : 2, Now).ToArray();

                    Assert.All(changes, change =>
                        Assert.Equal(change is NodeChange.BeginDrain, reasons.ContainsKey(change.Node.Metadata.Name!))
                    );
                    foreach (var group in nodes.GroupBy(node => node.Spec.Role == NodeRoles.Worker ? node.Spec.Pool : "control plane"))
                    {
                        var room = (group.Key == "two" ? 2 : 1) - group.Count(node => node.Spec.Drain is not null);
                        var able = group.Count(node =>
                            node.Spec.Drain is null && reasons.ContainsKey(node.Metadata.Name!) && node.Status!.LastHeartbeat == Now
                        );
                        Assert.Equal(
                            Math.Clamp(room, 0, able),
                            changes.OfType<NodeChange.BeginDrain>().Count(change => group.Contains(change.Node))
                        );
                    }
                },
                iter: 1000
            );

    /// <summary>As after `cpctl node reboot --cancel` that came too late, or a shutdown by hand.</summary>
    [Theory]
    [InlineData(NodeDrain.Done, AgentPhases.ShuttingDown, 0, "")]
    [InlineData(null, AgentPhases.ShutDown, 0, "")]
    [InlineData(NodeDrain.Done, AgentPhases.ShutDown, 10, "cp1 is uncordoned")]
    [InlineData(null, AgentPhases.ShutDown, 10, "cp2 is cordoned for a reboot")]
    public void Next_WhileANodeGoesDown_NoOtherBegins(string? drain, string phase, int silentMinutes, string expected)
    {
        var down = Node("cp1", NodeRoles.ControlPlane, null, drain, silentMinutes);
        down.Status!.Phase = phase;

        var changes = DrainPlan.Next(
            [down, Node("cp2", NodeRoles.ControlPlane, null, null)],
            new Dictionary<string, string> { ["cp2"] = DrainPlan.ForReboot },
            _ => 1,
            Now
        );

        Assert.Equal(expected, string.Join("; ", changes.Select(change => $"{change.Node.Metadata.Name} {change.Text}")));
    }

    [Theory]
    [InlineData("kubelet v1.21.0", AgentPhases.Ready, false)]
    [InlineData("kubelet v1.21.0", AgentPhases.Failed, false)]
    [InlineData(DrainPlan.ForReboot, AgentPhases.Ready, false)]
    [InlineData(DrainPlan.ForReboot, AgentPhases.Failed, true)]
    public void Next_NodeWithoutTheKubeletThatItWasGiven_StaysCordonedUnlessItOnlyRebooted(string reason, string phase, bool ends)
    {
        var node = Node("w1", NodeRoles.Worker, null, NodeDrain.Done);
        (node.Spec.Drain!.Reason, node.Spec.PoolKubelet, node.Status!.Phase) = (reason, "{}", phase);

        Assert.Equal(ends, DrainPlan.Next([node], new Dictionary<string, string>(), _ => 1, Now).Any());
    }

    [Theory]
    [InlineData("Minor", "v1.20.2", "v1.20.3", false)]
    [InlineData("Minor", "v1.20.2", "v1.21.0", true)]
    [InlineData("Minor", "v1.21.0", "v1.20.2", true)]
    [InlineData("Always", "v1.20.2", "v1.20.3", true)]
    [InlineData("Always", "v1.20.2", "v1.20.2", false)]
    [InlineData("Always", "v1.20.2", null, false)]
    [InlineData("Always", null, "v1.20.2", false)]
    [InlineData("Never", "v1.20.2", "v1.21.0", false)]
    public void ForKubelet_DrainsAsThePoolSays(string policy, string? runs, string? next, bool drains)
    {
        var node = new KubeNode { Status = new() { NodeInfo = new() { KubeletVersion = runs } } };

        Assert.Equal(drains, DrainPlan.ForKubelet(new() { KubeletUpgrades = policy }, node, ReleaseVersion.TryParse(next)) is not null);
    }

    /// <param name="requestFor">The configuration for which a reboot is requested; empty for a person's request, null for none.</param>
    [Theory]
    [InlineData(null, "c", MachinePhases.RebootRequired, null, "needs a reboot")]
    [InlineData(null, "old", MachinePhases.RebootRequired, null, null)]
    [InlineData("c", "c", MachinePhases.RebootRequired, "earlier", null)]
    [InlineData("c", "c", MachinePhases.Verifying, null, null)]
    [InlineData("c", "c", MachinePhases.FallingBack, null, null)]
    [InlineData("c", "c", MachinePhases.Applied, null, "needs no further reboot")]
    [InlineData("c", "c", MachinePhases.Failed, null, "needs no further reboot")]
    [InlineData("old", "old", MachinePhases.RebootRequired, null, null)]
    [InlineData("old", "c", MachinePhases.Applying, null, "needs no further reboot")]
    [InlineData("", "c", MachinePhases.Applied, "earlier", null)]
    [InlineData("", "c", MachinePhases.Applied, "r", "needs no further reboot")]
    public void RebootPlan_AsksOnlyForAsLongAsTheMachineNeedsIt(
        string? requestFor,
        string has,
        string phase,
        string? rebooted,
        string? expected
    )
    {
        var node = Node("w1", NodeRoles.Worker, null, null);
        node.Spec.PoolMachine = new() { Id = "c" };
        node.Spec.Reboot = requestFor is null ? null : new() { Id = "r", Configuration = requestFor.Length == 0 ? null : requestFor };
        node.Status!.Machine = new()
        {
            Id = has,
            Phase = phase,
            Rebooted = rebooted,
        };

        Assert.Equal(expected, NodeRebootPlanner.Next(node, Now)?.Text);
    }

    private static ControlPlaneNode Node(string name, string role, string? pool, string? drain, int silentMinutes = 0) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = new()
            {
                Role = role,
                Pool = pool,
                Drain = drain is null ? null : new() { State = drain },
            },
            Status = new() { LastHeartbeat = Now.AddMinutes(-silentMinutes) },
        };
}
