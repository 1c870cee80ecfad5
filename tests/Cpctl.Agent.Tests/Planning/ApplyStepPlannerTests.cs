using Cpctl.Agent.Failover;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Membership;
using CsCheck;

namespace Cpctl.Agent.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class ApplyStepPlannerTests
{
    [Fact]
    public void Next_EverythingAsWanted_IsIdle() => Assert.IsType<ApplyStep.Idle>(ApplyStepPlanner.Next(Observations.Settled));

    [Fact]
    public void Next_AnyObservation_KeepsTheApiServerThatHasThePort() =>
        Observations
            .Any.Seeded()
            .Sample(
                node =>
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
                                || node.ManifestsOf(ComponentNames.ApiServer)
                                    .Any(other => other.PodName != name && other.Slot == node.Redirect)
                        );
                    }
                },
                iter: 20_000
            );

    [Fact]
    public void Next_AnyObservation_LeadsThePortOnlyToAProvenApiServerOrWithoutKmsToOneThatRuns() =>
        Observations
            .Any.Seeded()
            .Sample(
                node =>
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
                },
                iter: 20_000
            );

    [Fact]
    public void Next_AnyObservation_StartsAtMostOneSuccessorOfEtcd() =>
        Observations
            .Any.Seeded()
            .Sample(
                node =>
                {
                    if (ApplyStepPlanner.Next(node) is ApplyStep.WriteManifest({ Component: ComponentNames.Etcd }))
                    {
                        Assert.True(node.ManifestsOf(ComponentNames.Etcd).Count() <= 1);
                        // A first install's launcher waits for the identity, and has no data that it could start on.
                        Assert.True(node.Etcd.HasIdentity || node is { Failover: EtcdFailoverState.Temporary, Etcd.HasData: false });
                    }
                },
                iter: 20_000
            );

    [Fact]
    public void Next_AnyObservation_ArchivesEtcdOnlyAtRestAndByAQuorumsWord() =>
        Observations
            .Any.Seeded()
            .Sample(
                node =>
                {
                    if (ApplyStepPlanner.Next(node) is ApplyStep.ArchiveEtcd)
                    {
                        Assert.Empty(node.ManifestsOf(ComponentNames.Etcd));
                        Assert.False(node.HasLiveRunOf(ComponentNames.Etcd));
                        Assert.NotEqual(EtcdMemberListState.Unknown, node.Etcd.State);
                    }
                },
                iter: 20_000
            );

    [Fact]
    public void Next_AnyObservation_StopsARunningVoterOnlyWhenTheMembersAllowItAndTheApiServerHasAnother() =>
        Observations
            .Any.Seeded()
            .Sample(
                node =>
                {
                    var isVoter = node.Etcd is { HasIdentity: true, State: EtcdMemberListState.Voter, Refusal: EtcdStartRefusal.None };
                    if (
                        isVoter
                        && ApplyStepPlanner.Next(node) is ApplyStep.RemoveManifest(var name)
                        && ManifestFile.ComponentOf(name) == ComponentNames.Etcd
                    )
                    {
                        var running = node.LiveRunsOf(ComponentNames.Etcd)
                            .Where(run => run.IsRunning)
                            .MinBy(run => run.RunningSince)
                            ?.PodName;
                        var standsIn =
                            node.Failover == EtcdFailoverState.Open
                            || node.Etcd.Backends.Count == 0
                            || !node.HasLiveRunOf(ComponentNames.ApiServer);
                        Assert.True(name != running || (node.Etcd.Gate.IsAllowed && standsIn));
                    }
                },
                iter: 20_000
            );

    [Fact]
    public void Next_AnyObservation_LeavesAloneWhatIsAsWanted() =>
        Observations
            .Any.Seeded()
            .Sample(
                node =>
                {
                    if (
                        ApplyStepPlanner.Next(node) is ApplyStep.RemoveManifest(var name)
                        && ManifestFile.ComponentOf(name) != ComponentNames.Etcd
                        && !(ManifestFile.ComponentOf(name) == ComponentNames.ApiServer && MemberIsGone(node))
                    )
                    {
                        Assert.DoesNotContain(node.Target.Pods, pod => pod.PodName == name && node.IsWritten(pod));
                    }
                },
                iter: 20_000
            );

    [Fact]
    public void Next_AnyObservation_CommitsOnlyWhatRunsAndIsHealthy() =>
        Observations
            .Any.Seeded()
            .Sample(
                node =>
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
                },
                iter: 20_000
            );

    [Fact]
    public void Next_AnyObservation_HandsOverOnlyToTheTargetsAgentThatStandsBy() =>
        Observations
            .Any.Seeded()
            .Sample(
                node =>
                {
                    if (ApplyStepPlanner.Next(node) is ApplyStep.HandOver(var name))
                    {
                        Assert.Equal("cpctl-agent-r2", name);
                        Assert.Equal(name, node.StandbyPodName);
                        Assert.NotEqual(name, node.SelfPodName);
                    }
                },
                iter: 20_000
            );

    [Theory]
    [InlineData(nameof(EtcdMemberListState.NotListed), nameof(EtcdStartRefusal.None), true)]
    [InlineData(nameof(EtcdMemberListState.Foreign), nameof(EtcdStartRefusal.None), true)]
    [InlineData(nameof(EtcdMemberListState.Voter), nameof(EtcdStartRefusal.DamagedData), true)]
    [InlineData(nameof(EtcdMemberListState.Voter), nameof(EtcdStartRefusal.None), false)]
    [InlineData(nameof(EtcdMemberListState.Unknown), nameof(EtcdStartRefusal.DamagedData), false)]
    public void Next_MemberIsGone_StopsTheApiServerBeforeEtcd(string standing, string refusal, bool stops)
    {
        var settled = Observations.Settled;
        var node = settled with
        {
            Etcd = settled.Etcd with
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
        var settled = Observations.Settled;
        var node = settled with
        {
            LastGood = null,
            Failover = isFirstInstall ? EtcdFailoverState.Temporary : EtcdFailoverState.Closed,
            Manifests = [.. settled.Manifests.Where(manifest => manifest.PodName != "etcd-r2")],
            Pods = [.. settled.Pods.Where(run => run.PodName != "etcd-r2")],
            Etcd = settled.Etcd with { State = EtcdMemberListState.NotListed, HasIdentity = false, HasData = hasData },
        };

        Assert.Equal(starts, ApplyStepPlanner.Next(node) is ApplyStep.WriteManifest { Pod.PodName: "etcd-r2" });
    }

    [Fact]
    public void Next_MemberIsGoneWhileTheApiServerStoresInTheTemporaryEtcd_LeavesTheApiServerAlone()
    {
        var settled = Observations.Settled;
        var node = settled with
        {
            LastGood = null,
            Failover = EtcdFailoverState.Temporary,
            Etcd = settled.Etcd with { State = EtcdMemberListState.NotListed },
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
        var etcd = Observations.Settled.Etcd with { State = Enum.Parse<EtcdMemberListState>(standing) };

        var step = ApplyStepPlanner.Next(Observations.Settled with { IsLeaving = true, Manifests = [], Etcd = etcd });

        Assert.Equal(hasLeft, step is ApplyStep.Left);
        Assert.False(step.IsAction);
    }

    [Theory]
    [InlineData(DisruptionBlocker.None, true)]
    [InlineData(DisruptionBlocker.NoVoterToSpare, true)]
    [InlineData(DisruptionBlocker.UnhealthyVoter, false)]
    public void Next_NodeIsLeavingAndOthersServe_StopsItsApiServerFirst(DisruptionBlocker refusal, bool stops)
    {
        var node = Observations.Settled with
        {
            IsLeaving = true,
            Etcd = Observations.Settled.Etcd with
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
        var node = Observations.Settled with
        {
            LastGood = 1,
            Redirect = 6444,
            Manifests =
            [
                .. Observations.Settled.Manifests.Where(manifest => manifest.Component != ComponentNames.ApiServer),
                new ManifestFile("kube-apiserver-r1", "--secure-port=6444"),
                new ManifestFile("kube-apiserver-r3", "--secure-port=6445"),
            ],
            Pods = [.. Observations.Settled.Pods, Observations.Run("kube-apiserver-r1", 1, 1)],
        };

        Assert.Equal(new ApplyStep.RemoveManifest("kube-apiserver-r3"), ApplyStepPlanner.Next(node));
    }

    [Fact]
    public void Next_ControllerManagerIsStarting_ReplacesTheScheduler()
    {
        var scheduler = Observations.Settled.Manifest("kube-scheduler")!;
        var node = Observations.Settled with
        {
            LastGood = 1,
            Manifests = [.. Observations.Settled.Manifests.Where(manifest => manifest != scheduler), scheduler with { Text = "before" }],
            Pods = [.. Observations.Settled.Pods.Where(run => run.PodName != "kube-controller-manager")],
        };

        Assert.Equal(new ApplyStep.RemoveManifest("kube-scheduler"), ApplyStepPlanner.Next(node));
        Assert.Equal(
            ComponentNames.ControllerManager,
            Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(node with { Manifests = Observations.Settled.Manifests })).Component
        );
    }

    [Fact]
    public void Next_StagedForTheSlotThatServes_IsStagedForTheOther()
    {
        var node = Observations.Settled with
        {
            LastGood = 1,
            Manifests =
            [
                .. Observations.Settled.Manifests.Where(manifest => manifest.Component != ComponentNames.ApiServer),
                new ManifestFile("kube-apiserver-r1", "--secure-port=6445"),
            ],
        };

        Assert.Equal(new ApplyStep.Restage(6444), ApplyStepPlanner.Next(node));
    }

    [Fact]
    public void Next_EtcdCrashedAndItsWaitingPredecessorTookOver_TheOneThatRunsLongestCountsAsOwner()
    {
        var node = Observations.Settled with
        {
            LastGood = 1,
            Manifests = [.. Observations.Settled.Manifests, new ManifestFile("etcd-r1", "etcd-r1")],
            Pods =
            [
                .. Observations.Settled.Pods.Where(run => run.PodName != "etcd-r2"),
                Observations.Run("etcd-r2", 2, 5),
                Observations.Run("etcd-r1", 1, 9),
            ],
            Etcd = Observations.Settled.Etcd with { Gate = GateDecision.Refuse("shut") },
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
