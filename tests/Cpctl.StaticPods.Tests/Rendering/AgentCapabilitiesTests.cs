using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;
using CsCheck;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>
/// Revisions use only features that every agent supports, so that no agent gets one that it cannot apply during an upgrade of cpctl.
/// </summary>
[Trait("Category", "Unit")]
public sealed class AgentCapabilitiesTests
{
    private const string OldVersion = "0.1.0";
    private const string NewVersion = "0.2.0";

    private static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly Revision Old = TestRevisions.First(TestSpecs.Spec(), TestSpecs.Facts with { Capabilities = [] });
    private static readonly Revision New = TestRevisions.First(TestSpecs.Spec());

    public static TheoryData<string, string[], bool, bool> Agents =>
        new()
        {
            { "all can", ["can", "can", "can"], false, true },
            { "one cannot", ["can", "old", "can"], true, false },
            { "one that cannot is silent", ["can", "silent old", "can"], false, false },
            { "one that can is silent", ["can", "silent can", "can"], false, true },
            { "one went back to a release that does not tell", ["can", "can before", "can"], true, false },
            { "one that cannot leaves", ["can", "leaving old", "can"], false, true },
            { "a worker tells nothing", ["can", "worker"], false, true },
            { "one joins", ["can", "can", "joining"], false, true },
            { "one joins those that cannot", ["old", "joining"], false, false },
            { "nobody has reported, as after an installation", ["joining"], true, true },
            { "nobody has reported, as after a restore of an older cluster", ["joining"], false, false },
        };

    [Theory]
    [MemberData(nameof(Agents))]
    public void Of_TheseAgents_AsksWhatAllCan(string why, string[] agents, bool isAskedNow, bool isAsked)
    {
        var asked = AgentCapabilities.Of(agents.Select(Node), isAskedNow ? New : Old);

        Assert.True(isAsked == asked.Contains(AgentCapabilities.ComponentCredentials, StringComparer.Ordinal), why);
    }

    /// <summary>
    /// Whatever the agents are and in whatever order they come: never more than each can; and one look after another, with the revision
    /// made of the last, finds the same.
    /// </summary>
    [Fact]
    public void Of_AnyAgents_IsWhatEachCanAndStays() =>
        Gen.OneOf<string>("can", "old", "silent can", "silent old", "can before", "joining", "leaving old", "worker")
            .Array[0, 6]
            .Seeded()
            .Sample(agents =>
            {
                var asked = AgentCapabilities.Of(agents.Select(Node), Old);
                var again = AgentCapabilities.Of(agents.Reverse().Select(Node), asked.Count > 0 ? New : Old);
                return asked.SequenceEqual(again, StringComparer.Ordinal)
                    && (asked.Count == 0 || !agents.Intersect(["old", "silent old", "can before"]).Any());
            });

    [Theory]
    [InlineData("old", "can", true)]
    [InlineData("can", "can before", true)]
    [InlineData("joining", "can", true)]
    [InlineData("can", "leaving old", true)]
    [InlineData("can", "silent can", false)]
    [InlineData("old", "silent old", false)]
    [InlineData("worker", "worker", false)]
    public void IsChanged_FromOneReportToAnother_TellsWhetherToLookAgain(string before, string now, bool isChanged) =>
        Assert.Equal(isChanged, AgentCapabilities.IsChanged(Node(before), Node(now)));

    /// <summary>Whoever else writes to the status, its heartbeat included, does not change what the agent can.</summary>
    [Fact]
    public void IsChanged_AnotherHeartbeatAlone_IsNoOtherAgent()
    {
        var reported = Node("can");
        var touched = reported with { Status = reported.Status! with { LastHeartbeat = Now.AddMinutes(1) } };

        Assert.False(AgentCapabilities.IsChanged(reported, touched));
    }

    [Fact]
    public async Task Reconcile_CpctlIsUpgradedNodeByNode_MakesOneRevisionWhenTheLastAgentCan()
    {
        var cluster = new FakeCluster(TestSpecs.Spec());
        string[] nodes = ["cp1", "cp2", "cp3"];
        foreach (var name in nodes)
            cluster.PutNode(name, target: 1, runs: 1, capabilities: []);
        await cluster.ReconcileRevisionsAsync();
        Assert.Equal(Old.Content.Hash, cluster.Revisions()[^1].Content.Hash);

        foreach (var name in nodes)
        {
            Assert.Single(cluster.Revisions());
            cluster.PutNode(name, target: 1, runs: 1);
            await cluster.ReconcileRevisionsAsync();
        }

        Assert.Equal(New.Content.Hash, cluster.Revisions()[^1].Content.Hash);
        await cluster.ReconcileRevisionsAsync();
        Assert.Equal(2, cluster.Revisions().Count);
    }

    private static ControlPlaneNode Node(string agent) =>
        agent switch
        {
            "can" or "silent can" => Reporting(Heard(agent), NewVersion, told: NewVersion),
            "can before" => Reporting(Now, OldVersion, told: NewVersion),
            "joining" => new ControlPlaneNode { Spec = new ControlPlaneNodeSpec() },
            "worker" => Reporting(Now, NewVersion, told: null) with { Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker } },
            "leaving old" => Reporting(Now, OldVersion, told: null) with { Spec = new ControlPlaneNodeSpec { Leave = true } },
            _ => Reporting(Heard(agent), OldVersion, told: null),
        };

    private static DateTimeOffset Heard(string agent) => agent.StartsWith("silent", StringComparison.Ordinal) ? Now.AddDays(-9) : Now;

    /// <param name="heartbeat">Of the last report.</param>
    /// <param name="version">Of the agent that made it.</param>
    /// <param name="told">Version of the agent that told what it can; null when none ever did.</param>
    private static ControlPlaneNode Reporting(DateTimeOffset heartbeat, string version, string? told) =>
        new()
        {
            Metadata = new ObjectMeta { Name = "cp1" },
            Spec = new ControlPlaneNodeSpec(),
            Status = new ControlPlaneNodeStatus
            {
                LastHeartbeat = heartbeat,
                AgentVersion = version,
                Capabilities = told is null ? null : new AgentCapabilitiesStatus { Names = AgentCapabilities.All, AgentVersion = told },
            },
        };
}
