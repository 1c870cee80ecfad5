using Cpctl.Agent.Failover;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Membership;
using static Cpctl.Agent.Tests.Planning.Observations;

namespace Cpctl.Agent.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class EtcdFailoverStepsTests
{
    private static readonly string[] Others = ["https://10.0.0.2:2379", "https://10.0.0.3:2379"];

    /// <summary>An observation in which the new etcd pod waits beside the old one, which only remains to be removed.</summary>
    private static readonly NodeObservation Replacing = Settled with
    {
        LastGood = 1,
        Manifests = [.. Settled.Manifests, new ManifestFile("etcd-r1", "etcd-r1")],
        Pods = [.. PodsWithout("etcd-r2"), Run("etcd-r1", 1, 1), Run("etcd-r2", 2, 5)],
        Etcd = Settled.Etcd with { Backends = Others },
    };

    private static readonly NodeObservation FirstInstall = Settled with { LastGood = null, Failover = EtcdFailoverState.Temporary };

    [Fact]
    public void Next_EtcdIsAboutToGoDown_TheApiServerIsLedAwayFirst()
    {
        var step = ApplyStepPlanner.Next(Replacing);
        Assert.Equal(Others, Assert.IsType<ApplyStep.OpenFailover>(step).Backends);
        Assert.Equal(new ApplyStep.RemoveManifest("etcd-r1"), ApplyStepPlanner.Next(Replacing with { Failover = EtcdFailoverState.Open }));
    }

    [Fact]
    public void Next_AnotherAgentsRuleIsLeft_ItIsOpenedAnew() =>
        Assert.IsType<ApplyStep.OpenFailover>(ApplyStepPlanner.Next(Replacing with { Failover = EtcdFailoverState.Left }));

    [Fact]
    public void Next_EtcdLeads_LeadershipMovesBeforeTheApiServerIsLedAway() =>
        Assert.IsType<ApplyStep.MoveLeadership>(
            ApplyStepPlanner.Next(Replacing with { Etcd = Replacing.Etcd with { IsLeader = true, HasOtherVoters = true } })
        );

    [Fact]
    public void Next_NobodyCanStandIn_EtcdIsDrainedAndGoesDown()
    {
        var alone = Replacing with { Etcd = Replacing.Etcd with { Backends = [] } };
        var old = alone.Pods.Single(run => run.PodName == "etcd-r1").ContainerId;

        Assert.NotNull(old);
        Assert.Equal(new ApplyStep.RemoveManifest("etcd-r1") { DrainedContainer = old }, ApplyStepPlanner.Next(alone));
    }

    [Fact]
    public void Next_JoiningNodesLearnerRuns_TheApiServerStartsOnceItVotes()
    {
        var joining = Joining(ComponentNames.Agent, ComponentNames.Etcd);
        Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(joining));

        var promoted = joining with { Etcd = joining.Etcd with { State = EtcdMemberListState.Voter } };
        Assert.Equal(ComponentNames.ApiServer, Assert.IsType<ApplyStep.WriteManifest>(ApplyStepPlanner.Next(promoted)).Pod.Component);
    }

    [Fact]
    public void Next_JoiningNodeHasNoMember_KeepsItsEtcdPodReadyForTwoMinutes()
    {
        var unlisted = new ObservedEtcdMember { State = EtcdMemberListState.NotListed };
        var bare = Joining(ComponentNames.Agent) with { Etcd = unlisted };
        var waiting = Joining(ComponentNames.Agent, ComponentNames.Etcd) with { Etcd = unlisted };
        var (pod, late) = (bare.Target.Pod(ComponentNames.Etcd)!, TimeSpan.FromMinutes(2));
        var removal = new ApplyStep.RemoveManifest(pod.PodName);

        Assert.Equal(new ApplyStep.WriteManifest(pod), ApplyStepPlanner.Next(bare));
        Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(waiting));
        Assert.Equal(removal, ApplyStepPlanner.Next(waiting with { AgentUptime = late }));
        Assert.Equal(removal, ApplyStepPlanner.Next(waiting with { IsLeaving = true, Etcd = new() }));
        Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(bare with { AgentUptime = late }));
    }

    /// <summary>They would end again and again, because port 6443 leads nowhere yet.</summary>
    [Theory]
    [InlineData(nameof(EtcdMemberListState.Learner), nameof(EtcdFailoverState.Left))]
    [InlineData(nameof(EtcdMemberListState.Unknown), nameof(EtcdFailoverState.Closed))]
    public void Next_JoiningNodeHasNoVoter_StartsNoClientOfTheApiServer(string standing, string failover)
    {
        var node = Joining(ComponentNames.Agent, ComponentNames.Etcd, ComponentNames.ApiServer);

        Assert.IsNotType<ApplyStep.WriteManifest>(
            ComponentStartSteps.Next(
                node with
                {
                    Failover = Enum.Parse<EtcdFailoverState>(failover),
                    Etcd = node.Etcd with { State = Enum.Parse<EtcdMemberListState>(standing) },
                }
            )
        );
    }

    /// <summary>The repair takes the API server away first: started again, it would keep the repair from going on.</summary>
    [Fact]
    public void Next_JoiningNodesLearnerRefusesItsData_TheApiServerStaysAway()
    {
        var node = Joining(ComponentNames.Agent, ComponentNames.Etcd) with { Failover = EtcdFailoverState.Open };
        var damaged = node.Etcd with { Refusal = EtcdStartRefusal.DamagedData, Health = PodHealth.Bad("it has ended") };

        Assert.Equal(new ApplyStep.RemoveManifest("etcd-r2"), ApplyStepPlanner.Next(node with { Etcd = damaged }));
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(30, false)]
    public void Next_LearnerIsToBeReplaced_ItMayFirstBePromoted(int seconds, bool waits)
    {
        var started = Replacing.Pods.First(run => run.PodName == EtcdSteps.OwnerOf(Replacing)).RunningSince!.Value;
        var node = Replacing with
        {
            ObservedAt = started.AddSeconds(seconds),
            Etcd = Replacing.Etcd with { State = EtcdMemberListState.Learner },
        };

        Assert.Equal(waits, EtcdSteps.Next(node) is ApplyStep.Wait);
    }

    [Fact]
    public void Next_NoApiServerRuns_ThereIsNobodyToLeadAway() =>
        Assert.IsNotType<ApplyStep.OpenFailover>(
            ApplyStepPlanner.Next(
                Replacing with
                {
                    Pods = [.. Replacing.Pods.Where(run => ManifestFile.ComponentOf(run.PodName) != ComponentNames.ApiServer)],
                }
            )
        );

    [Fact]
    public void Next_TheGateShutsWhileItIsOpen_ItIsClosedAndWaitedFor()
    {
        var shut = Replacing with
        {
            Failover = EtcdFailoverState.Open,
            Etcd = Replacing.Etcd with { Gate = GateDecision.Refuse("cp2 is down") },
        };
        Assert.IsType<ApplyStep.CloseFailover>(ApplyStepPlanner.Next(shut));
        Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(shut with { Failover = EtcdFailoverState.Closed }));
    }

    [Theory]
    [InlineData(nameof(EtcdMemberListState.Invited), false)]
    [InlineData(nameof(EtcdMemberListState.Learner), false)]
    [InlineData(nameof(EtcdMemberListState.Unknown), false)]
    [InlineData(nameof(EtcdMemberListState.Voter), true)]
    public void Next_FirstInstall_TheApiServerLeavesTheTemporaryEtcdWhenTheNodesOwnHasAVote(string standing, bool leaves)
    {
        var node = FirstInstall with { Etcd = Settled.Etcd with { State = Enum.Parse<EtcdMemberListState>(standing) } };

        var step = ApplyStepPlanner.Next(node);

        Assert.Equal(leaves, step is ApplyStep.CloseFailover);
        Assert.IsNotType<ApplyStep.Commit>(step);
    }

    [Theory]
    [InlineData("ready", "follows", "start kube-controller-manager")]
    [InlineData("ready", "leads", "wait for etcd")]
    [InlineData("starting", "follows", "start kube-controller-manager")]
    [InlineData("ended", "follows", "start kube-controller-manager")]
    [InlineData("of a corrected revision", "follows", "start kube-controller-manager")]
    [InlineData("ready", "has left", "close")]
    [InlineData("starting", "has left", "close")]
    public void Next_FirstInstallWithAVoter_TheControllerManagerWaitsOnlyForWhatComesByItself(string server, string temporary, string first)
    {
        var (manager, api) = (Settled.Target.Pod(ComponentNames.ControllerManager)!, Settled.Target.Pod(ComponentNames.ApiServer)!);
        var node = FirstInstall with
        {
            Manifests =
            [
                .. Settled
                    .Manifests.Where(manifest => manifest.PodName != manager.PodName)
                    .Select(manifest =>
                        manifest.PodName == api.PodName && server == "of a corrected revision"
                            ? new ManifestFile("kube-apiserver-r1", manifest.Text)
                            : manifest
                    ),
            ],
            Pods =
            [
                .. Settled.Pods.Where(run =>
                    run.PodName != manager.PodName && (run.PodName != api.PodName || server is "ready" or "starting")
                ),
            ],
            Health = new Dictionary<string, PodHealth>(Settled.Health, StringComparer.Ordinal)
            {
                [api.PodName] = server == "ready" ? PodHealth.Good : PodHealth.Bad("it answers 500"),
            },
            Etcd = Settled.Etcd with { BootstrapMemberLeads = temporary == "leads", BootstrapMemberIsGone = temporary == "has left" },
        };

        Assert.Equal(
            first,
            ApplyStepPlanner.Next(node) switch
            {
                ApplyStep.WriteManifest written => $"start {written.Pod.Component}",
                ApplyStep.Wait wait => $"wait for {wait.Component}",
                ApplyStep.CloseFailover => "close",
                var other => other.ToString(),
            }
        );
    }

    /// <summary>As from someone whose installation was interrupted. The restart comes after the commit.</summary>
    [Fact]
    public void Next_FirstInstallWhileAPersonWantsEtcdRestarted_TheApiServerLeavesTheTemporaryEtcdAllTheSame() =>
        Assert.IsType<ApplyStep.CloseFailover>(ApplyStepPlanner.Next(FirstInstall with { RestartNext = ComponentNames.Etcd }));

    [Theory]
    [InlineData(nameof(EtcdFailoverState.Open))]
    [InlineData(nameof(EtcdFailoverState.Left))]
    public void Next_TheNewEtcdServes_TheApiServerIsLedBackBeforeAnythingElse(string failover)
    {
        var node = Settled with { LastGood = 1, IsPrepared = false, Failover = Enum.Parse<EtcdFailoverState>(failover) };
        Assert.IsType<ApplyStep.CloseFailover>(ApplyStepPlanner.Next(node));
    }

    [Fact]
    public void Next_TheNewEtcdDoesNotServeYet_TheFailoverStays()
    {
        var node = Settled with { LastGood = 1, Failover = EtcdFailoverState.Open };
        Assert.IsType<ApplyStep.Wait>(
            ApplyStepPlanner.Next(node with { Etcd = node.Etcd with { Health = PodHealth.Bad("it does not answer") } })
        );
    }

    [Theory]
    [InlineData(nameof(EtcdMemberListState.NotListed))]
    [InlineData(nameof(EtcdMemberListState.Foreign))]
    public void Next_TheNodeIsNoMemberAnyMore_MustNotWriteThroughOthers(string standing)
    {
        var node = Replacing with { Failover = EtcdFailoverState.Open };
        Assert.IsType<ApplyStep.CloseFailover>(
            ApplyStepPlanner.Next(node with { Etcd = node.Etcd with { State = Enum.Parse<EtcdMemberListState>(standing) } })
        );
        Assert.IsType<ApplyStep.CloseFailover>(ApplyStepPlanner.Next(node with { IsLeaving = true }));
    }

    [Fact]
    public void Next_APersonWantsEtcdRestarted_TheApiServerIsLedAwayFirst()
    {
        var asked = Settled with { RestartNext = ComponentNames.Etcd, Etcd = Replacing.Etcd };
        Assert.IsType<ApplyStep.OpenFailover>(ApplyStepPlanner.Next(asked));
        Assert.IsType<ApplyStep.Restart>(ApplyStepPlanner.Next(asked with { Failover = EtcdFailoverState.Open }));
        Assert.IsType<ApplyStep.CloseFailover>(ApplyStepPlanner.Next(Settled with { Failover = EtcdFailoverState.Open }));
    }

    /// <summary>A new node with a learner, on which only these components run.</summary>
    private static NodeObservation Joining(params string[] components) =>
        Settled with
        {
            LastGood = null,
            Redirect = null,
            Manifests = [.. Settled.Manifests.Where(manifest => components.Contains(manifest.Component))],
            Pods = [.. Settled.Pods.Where(run => components.Contains(ManifestFile.ComponentOf(run.PodName)))],
            Etcd = Settled.Etcd with { State = EtcdMemberListState.Learner, Backends = Others },
        };
}
