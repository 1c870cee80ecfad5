using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubeProxy;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Cluster.Tests.KubeProxy;

/// <summary>A change of its endpoint restarts kube-proxy on every node.</summary>
[Trait("Category", "Unit")]
public sealed class LocalApiEndpointOutageTests
{
    private const char Has = '+';
    private const char Lacks = '-';

    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(30);
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    /// <summary>One character for each heartbeat of a node, a dot for one that did not come.</summary>
    [Theory]
    [InlineData("++++", true, true, "it has its endpoint")]
    [InlineData("++-+", true, true, "its agent was replaced")]
    [InlineData("++-", true, true, "its agent has just restarted")]
    [InlineData("++------", true, true, "for two and a half minutes")]
    [InlineData("++-------", true, false, "for three minutes")]
    [InlineData("++---.---", true, false, "one heartbeat was lost")]
    [InlineData("++--........", true, true, "a silent agent proves nothing")]
    [InlineData("++--......--", true, true, "the node was off")]
    [InlineData("++---+---+---", true, true, "it had it in between")]
    [InlineData("++-------+", true, true, "it has it again")]
    [InlineData("++++", false, true, "the node that was missing has it")]
    [InlineData("++-", false, false, "there is no hurry to change over")]
    public void AllowsUse_ReportsOfANode_ChangesBackOnlyForALastingLoss(string reports, bool isUsed, bool isToBeUsed, string why)
    {
        LocalApiEndpointOutage? lost = null;
        for (var i = 0; i < reports.Length; i++)
            lost = reports[i] is Has or Lacks ? LocalApiEndpointOutage.Next(lost, Node(reports[i], Start + (i * Heartbeat))) : lost;

        Assert.True(isToBeUsed == LocalApiEndpointOutage.AllowsUse(isUsed, lost is null ? [] : [lost]), why);
    }

    private static ControlPlaneNode Node(char report, DateTimeOffset heartbeat) =>
        new()
        {
            Metadata = new ObjectMeta { Name = "worker-1" },
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker },
            Status = new ControlPlaneNodeStatus
            {
                LastHeartbeat = heartbeat,
                Capabilities = new AgentCapabilitiesStatus { Names = AgentCapabilities.OnNode(hasLocalEndpoint: report == Has) },
            },
        };
}
