using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Rehearsal;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Rehearsal;

/// <summary>The operator holds v1.34.3 in a cluster whose etcd is led by cp1.</summary>
[Trait("Category", "Unit")]
public sealed class RehearsalAgentTests
{
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero));
    private readonly List<string> _ran = [];
    private Func<IReadOnlyList<RehearsalFinding>> _findings = () => [];

    public RehearsalAgentTests() =>
        _api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new() { Name = ControlPlane.OnlyName, Generation = 1 },
                Spec = new() { Version = "v1.34.3" },
                Status = new()
                {
                    ObservedGeneration = 1,
                    Conditions = [new() { Type = ConditionTypes.Progressing, Reason = ConditionReasons.Rehearsing }],
                    Etcd = new() { Members = [new() { Name = "cp1", IsLeader = true }, new() { Name = "cp2" }] },
                },
            }
        );

    private ControlPlane Stored => _api.Get(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName);

    private RehearsalStatus Result => Stored.Status!.Upgrade!.Rehearsal!;

    [Fact]
    public async Task Round_AFollowerGoesFirst_AndNobodyRepeatsAResult()
    {
        RehearsalAgent[] agents = [AgentOf("cp1"), AgentOf("cp2")];

        await RoundsAsync(agents, 0, 60, 60);

        Assert.Equal(["cp2"], _ran);
        Assert.Equal((RehearsalPhases.Passed, "v1.34.3"), (Result.Phase, Result.Version));
    }

    [Fact]
    public async Task Round_NoFollowerBegins_TheLeaderDoes()
    {
        await RoundsAsync([AgentOf("cp1")], 0, 30);

        Assert.Equal(["cp1"], _ran);
    }

    [Fact]
    public async Task Round_TheRehearsalCannotBeDone_IsRetriedWithGrowingPauses()
    {
        RehearsalAgent[] agents = [AgentOf("cp2")];
        _findings = () => throw new IOException("no room");

        await RoundsAsync(agents, 0, 0, 30, 0, 59);
        Assert.Equal((2, RehearsalPhases.Failed, "on cp2, no room"), (_ran.Count, Result.Phase, Result.Message));

        _findings = () => [];
        await RoundsAsync(agents, 1);
        Assert.Equal(RehearsalPhases.Passed, Result.Phase);
    }

    [Theory]
    [InlineData(false, 5, RehearsalPhases.Skipped)]
    [InlineData(true, 6, RehearsalPhases.Failed)]
    public async Task Round_TheRehearsalNeverWorks_IsSkippedUnlessTheSpecAsksForIt(bool isAsked, int attempts, string phase)
    {
        var cluster = Stored;
        cluster.Spec.Upgrade = new() { Rehearse = isAsked };
        _api.Put(ResourceTypes.ControlPlanes, cluster);
        _findings = () => throw new IOException("no room");

        await RoundsAsync([AgentOf("cp2")], 0, 0, 900, 0, 900, 0, 900, 0, 900, 0, 900);

        Assert.Equal((attempts, phase, "on cp2, no room"), (_ran.Count, Result.Phase, Result.Message));
    }

    [Theory]
    [InlineData("cp2", 0, RehearsalPhases.Failed)]
    [InlineData("cp3", 14 * 60, RehearsalPhases.Running)]
    [InlineData("cp3", 15 * 60, RehearsalPhases.Passed)]
    public async Task Round_ARehearsalWasInterrupted_ItsAgentSaysSoOrAnotherTakesOver(string node, int seconds, string phase)
    {
        var begun = RehearsalStatusWriter.Begun(Stored.Spec, "v1.33.4", node, _time.GetUtcNow());
        await RehearsalStatusWriter.WriteAsync(_api, begun, seen: null, TestContext.Current.CancellationToken);

        await RoundsAsync([AgentOf("cp2")], seconds);

        Assert.Equal(phase, Result.Phase);
    }

    [Fact]
    public async Task Round_AnotherAgentClaimedItMeanwhile_RehearsesNothing()
    {
        var stale = Stored;
        await RoundsAsync([AgentOf("cp2"), AgentOf("cp3", stale)], 0);

        Assert.Equal(["cp2"], _ran);
    }

    [Fact]
    public async Task Round_ManyFindings_KeepsTheHarmfulOnesFirst()
    {
        _findings = () =>
            [
                .. Enumerable
                    .Range(0, 30)
                    .Select(at => new RehearsalFinding
                    {
                        Object = $"o{at}",
                        Message = "m",
                        Harmful = at > 24,
                    }),
            ];

        await RoundsAsync([AgentOf("cp2")], 0);

        Assert.Equal((RehearsalPhases.Harmful, "o25: m; o26: m; o27: m; and 2 more"), (Result.Phase, Result.Message));
        Assert.Equal((20, "o25"), (Result.Findings.Count, Result.Findings[0].Object));
    }

    private RehearsalAgent AgentOf(string node, ControlPlane? cached = null)
    {
        var identity = new NodeIdentity(node, "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, "10.0.0.9:6443");
        return new(new AgentControllerContext(_api, identity, () => cached ?? Stored), RehearseAsync, _time);

        Task<IReadOnlyList<RehearsalFinding>> RehearseAsync(ControlPlaneSpec spec, CancellationToken cancellationToken)
        {
            _ran.Add(node);
            return Task.FromResult(_findings());
        }
    }

    /// <summary>Gives each agent a round after each of the pauses.</summary>
    private async Task RoundsAsync(RehearsalAgent[] agents, params int[] seconds)
    {
        foreach (var pause in seconds)
        {
            _time.Advance(TimeSpan.FromSeconds(pause));
            foreach (var agent in agents)
                await agent.RoundAsync(TestContext.Current.CancellationToken);
        }
    }
}
