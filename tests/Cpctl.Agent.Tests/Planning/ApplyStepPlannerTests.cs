using Cpctl.Agent.Failover;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Membership;
using static Cpctl.Agent.Tests.Planning.Observations;

namespace Cpctl.Agent.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class ApplyStepPlannerTests
{
    [Fact]
    public void Next_EverythingAsWanted_IsIdle() => Assert.IsType<ApplyStep.Idle>(ApplyStepPlanner.Next(Settled));

    [Fact]
    public void Next_AnyObservation_KeepsTheApiServerThatHasThePort() =>
        ForAnyObservation(node =>
        {
            if (
                ApplyStepPlanner.Next(node) is ApplyStep.RemoveManifest(var name)
                && node.Manifest(name) is { Component: ComponentNames.ApiServer } removed
                && removed.Slot == node.Redirect
            )
            {
                var successor = node.Target.Pod(ComponentNames.ApiServer)!;
                var succeeded =
                    successor.PodName != name
                    && node.Manifest(successor.PodName)?.Slot == node.Redirect
                    && node.HealthOf(successor).IsHealthy;
                Assert.True(
                    succeeded
                        || MemberIsGone(node)
                        || node.ManifestsOf(ComponentNames.ApiServer).Any(other => other.PodName != name && other.Slot == node.Redirect)
                );
            }
        });

    [Fact]
    public void Next_AnyObservation_LeadsThePortOnlyToAProvenApiServerOrWithoutKmsToOneThatRuns() =>
        ForAnyObservation(node =>
        {
            if (ApplyStepPlanner.Next(node) is ApplyStep.Redirect(var slot))
            {
                if (node is { LastGood: not null, Redirect: null, KmsPlugins: [{ Problem: not null }] })
                {
                    Assert.Contains(node.ManifestsOf(ComponentNames.ApiServer), server =>
                        server.Slot == slot && node.IsAlive(server.PodName)
                    );
                    return;
                }

                var pod = node.Target.Pod(ComponentNames.ApiServer)!;
                Assert.True(node.IsWritten(pod) && node.RunOf(pod) is not null && node.HealthOf(pod).IsHealthy);
                Assert.Equal(node.Manifest(pod.PodName)!.Slot, slot);
            }
        });

    [Fact]
    public void Next_AnyObservation_StartsAtMostOneSuccessorOfEtcd() =>
        ForAnyObservation(node =>
        {
            if (ApplyStepPlanner.Next(node) is ApplyStep.WriteManifest({ Component: ComponentNames.Etcd }))
            {
                Assert.True(node.ManifestsOf(ComponentNames.Etcd).Count() <= 1);
                // A first install's launcher waits for the identity, and has no data that it could start on.
                Assert.True(node.Etcd.HasIdentity || node is { Failover: EtcdFailoverState.Temporary, Etcd.HasData: false });
            }
        });

    [Fact]
    public void Next_AnyObservation_ArchivesEtcdOnlyAtRestAndByAQuorumsWord() =>
        ForAnyObservation(node =>
        {
            if (ApplyStepPlanner.Next(node) is ApplyStep.ArchiveEtcd)
            {
                Assert.Empty(node.ManifestsOf(ComponentNames.Etcd));
                Assert.False(node.HasLiveRunOf(ComponentNames.Etcd));
                Assert.NotEqual(EtcdMemberListState.Unknown, node.Etcd.State);
            }
        });

    [Fact]
    public void Next_AnyObservation_StopsARunningVoterOnlyWhenTheMembersAllowItAndTheApiServerHasAnother() =>
        ForAnyObservation(node =>
        {
            var isVoter = node.Etcd is { HasIdentity: true, State: EtcdMemberListState.Voter, Refusal: EtcdStartRefusal.None };
            if (
                isVoter
                && ApplyStepPlanner.Next(node) is ApplyStep.RemoveManifest(var name)
                && ManifestFile.ComponentOf(name) == ComponentNames.Etcd
            )
            {
                var running = node.LiveRunsOf(ComponentNames.Etcd).Where(run => run.IsRunning).MinBy(run => run.RunningSince)?.PodName;
                var standsIn =
                    node.Failover == EtcdFailoverState.Open
                    || node.Etcd.Backends.Count == 0
                    || !node.HasLiveRunOf(ComponentNames.ApiServer);
                Assert.True(name != running || (node.Etcd.Gate.IsAllowed && standsIn));
            }
        });

    [Fact]
    public void Next_AnyObservation_LeavesAloneWhatIsAsWanted() =>
        ForAnyObservation(node =>
        {
            if (
                ApplyStepPlanner.Next(node) is ApplyStep.RemoveManifest(var name)
                && ManifestFile.ComponentOf(name) != ComponentNames.Etcd
                && !(ManifestFile.ComponentOf(name) == ComponentNames.ApiServer && MemberIsGone(node))
            )
            {
                Assert.DoesNotContain(node.Target.Pods, pod => pod.PodName == name && node.IsWritten(pod));
            }
        });

    [Fact]
    public void Next_AnyObservation_CommitsOnlyWhatRunsAndIsHealthy() =>
        ForAnyObservation(node =>
        {
            if (ApplyStepPlanner.Next(node) is ApplyStep.Commit)
            {
                Assert.All(node.Target.Pods.Where(pod => pod.Component != ComponentNames.Agent), pod =>
                    Assert.True(node.IsWritten(pod) && node.RunOf(pod) is not null)
                );
                Assert.True(node.Etcd.Health.IsHealthy);
                Assert.Equal(node.Redirect, node.Manifest("kube-apiserver-r2")!.Slot);
                Assert.Equal(EtcdFailoverState.Closed, node.Failover);
            }
        });

    [Fact]
    public void Next_AnyObservation_HandsOverOnlyToTheTargetsAgentThatStandsBy() =>
        ForAnyObservation(node =>
        {
            if (ApplyStepPlanner.Next(node) is ApplyStep.HandOver(var name))
            {
                Assert.Equal("cpctl-agent-r2", name);
                Assert.Equal(name, node.StandbyPodName);
                Assert.NotEqual(name, node.SelfPodName);
            }
        });

    [Theory]
    [InlineData(nameof(EtcdMemberListState.NotListed), nameof(EtcdStartRefusal.None), true)]
    [InlineData(nameof(EtcdMemberListState.Foreign), nameof(EtcdStartRefusal.None), true)]
    [InlineData(nameof(EtcdMemberListState.Voter), nameof(EtcdStartRefusal.DamagedData), true)]
    [InlineData(nameof(EtcdMemberListState.Voter), nameof(EtcdStartRefusal.None), false)]
    [InlineData(nameof(EtcdMemberListState.Unknown), nameof(EtcdStartRefusal.DamagedData), false)]
    public void Next_MemberIsGone_StopsTheApiServerBeforeEtcd(string standing, string refusal, bool stops)
    {
        var node = Settled with
        {
            Etcd = Settled.Etcd with
            {
                HasStarted = true,
                State = Enum.Parse<EtcdMemberListState>(standing),
                Refusal = Enum.Parse<EtcdStartRefusal>(refusal),
            },
        };
        ManifestFile[] without = [.. node.Manifests.Where(manifest => manifest.Component != ComponentNames.ApiServer)];

        Assert.Equal(
            stops ? new ApplyStep.RemoveManifest("kube-apiserver-r2") : null,
            ApplyStepPlanner.Next(node) as ApplyStep.RemoveManifest
        );
        Assert.Equal(
            stops ? new ApplyStep.RemoveManifest("etcd-r2") : null,
            ApplyStepPlanner.Next(node with { Manifests = without }) as ApplyStep.RemoveManifest
        );
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, true)]
    [InlineData(false, true, false)]
    public void Next_NoMemberYet_OnlyANodeWithoutDataStartsEtcdEarly(bool isFirstInstall, bool hasData, bool starts)
    {
        var node = Settled with
        {
            LastGood = null,
            Failover = isFirstInstall ? EtcdFailoverState.Temporary : EtcdFailoverState.Closed,
            Manifests = [.. Settled.Manifests.Where(manifest => manifest.PodName != "etcd-r2")],
            Pods = [.. PodsWithout("etcd-r2")],
            Etcd = Settled.Etcd with { State = EtcdMemberListState.NotListed, HasIdentity = false, HasData = hasData },
        };

        Assert.Equal(starts, ApplyStepPlanner.Next(node) is ApplyStep.WriteManifest { Pod.PodName: "etcd-r2" });
    }

    [Fact]
    public void Next_MemberIsGoneWhileTheApiServerStoresInTheTemporaryEtcd_LeavesTheApiServerAlone()
    {
        var node = Settled with
        {
            LastGood = null,
            Failover = EtcdFailoverState.Temporary,
            Etcd = Settled.Etcd with { State = EtcdMemberListState.NotListed },
        };

        Assert.Equal(new ApplyStep.RemoveManifest("etcd-r2"), ApplyStepPlanner.Next(node));
    }

    [Theory]
    [InlineData(nameof(EtcdMemberListState.NotListed), true)]
    [InlineData(nameof(EtcdMemberListState.Unknown), false)]
    [InlineData(nameof(EtcdMemberListState.Learner), false)]
    [InlineData(nameof(EtcdMemberListState.Voter), false)]
    public void Next_NodeIsLeaving_TouchesNothing(string standing, bool hasLeft)
    {
        var etcd = Settled.Etcd with { State = Enum.Parse<EtcdMemberListState>(standing) };

        var step = ApplyStepPlanner.Next(Settled with { IsLeaving = true, Manifests = [], Etcd = etcd });

        Assert.Equal(hasLeft, step is ApplyStep.Left);
        Assert.False(step.IsAction);
    }

    [Theory]
    [InlineData(DisruptionBlocker.None, true)]
    [InlineData(DisruptionBlocker.NoVoterToSpare, true)]
    [InlineData(DisruptionBlocker.UnhealthyVoter, false)]
    public void Next_NodeIsLeavingAndOthersServe_StopsItsApiServerFirst(DisruptionBlocker refusal, bool stops)
    {
        var node = Settled with
        {
            IsLeaving = true,
            Etcd = Settled.Etcd with
            {
                Backends = ["https://10.0.0.2:2379"],
                Gate = refusal == DisruptionBlocker.None ? GateDecision.Allow("fine") : GateDecision.Refuse("not now", refusal),
            },
        };

        Assert.Equal(
            stops ? new ApplyStep.RemoveManifest("kube-apiserver-r2") : null,
            ApplyStepPlanner.Next(node) as ApplyStep.RemoveManifest
        );
        Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(node with { Etcd = node.Etcd with { Backends = [] } }));
    }

    [Fact]
    public void Next_BothSlotsAreTaken_FreesTheOneThatHasNotThePort()
    {
        var node = Settled with
        {
            LastGood = 1,
            Redirect = 6444,
            Manifests =
            [
                .. ManifestsWithout(ComponentNames.ApiServer),
                new ManifestFile("kube-apiserver-r1", "--secure-port=6444"),
                new ManifestFile("kube-apiserver-r3", "--secure-port=6445"),
            ],
            Pods = [.. Settled.Pods, Run("kube-apiserver-r1", 1, 1)],
        };

        Assert.Equal(new ApplyStep.RemoveManifest("kube-apiserver-r3"), ApplyStepPlanner.Next(node));
    }

    [Fact]
    public void Next_ControllerManagerIsStarting_ReplacesTheScheduler()
    {
        var scheduler = Settled.Manifest("kube-scheduler")!;
        var node = Settled with
        {
            LastGood = 1,
            Manifests = [.. Settled.Manifests.Where(manifest => manifest != scheduler), scheduler with { Text = "before" }],
            Pods = [.. PodsWithout("kube-controller-manager")],
        };

        Assert.Equal(new ApplyStep.RemoveManifest("kube-scheduler"), ApplyStepPlanner.Next(node));
        Assert.Equal(
            ComponentNames.ControllerManager,
            Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(node with { Manifests = Settled.Manifests })).Component
        );
    }

    [Fact]
    public void Next_StagedForTheSlotThatServes_IsStagedForTheOther()
    {
        var node = Settled with
        {
            LastGood = 1,
            Manifests = [.. ManifestsWithout(ComponentNames.ApiServer), new ManifestFile("kube-apiserver-r1", "--secure-port=6445")],
        };

        Assert.Equal(new ApplyStep.Restage(6444), ApplyStepPlanner.Next(node));
    }

    [Fact]
    public void Next_EtcdCrashedAndItsWaitingPredecessorTookOver_TheOneThatRunsLongestCountsAsOwner()
    {
        var node = Settled with
        {
            LastGood = 1,
            Manifests = [.. Settled.Manifests, new ManifestFile("etcd-r1", "etcd-r1")],
            Pods = [.. PodsWithout("etcd-r2"), Run("etcd-r2", 2, 5), Run("etcd-r1", 1, 9)],
            Etcd = Settled.Etcd with { Gate = GateDecision.Refuse("shut") },
        };

        Assert.Equal(new ApplyStep.RemoveManifest("etcd-r1"), ApplyStepPlanner.Next(node));
    }

    /// <summary>Whether a quorum reports that the node's etcd member was removed, or that its data is unusable.</summary>
    private static bool MemberIsGone(NodeObservation node) =>
        node.Etcd.HasIdentity
        && (
            node.Etcd.State is EtcdMemberListState.NotListed or EtcdMemberListState.Foreign or EtcdMemberListState.Invited
            || (node.Etcd.State != EtcdMemberListState.Unknown && node.Etcd.Refusal != EtcdStartRefusal.None)
        );
}
