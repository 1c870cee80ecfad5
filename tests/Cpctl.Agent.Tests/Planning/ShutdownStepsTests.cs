using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using CsCheck;

namespace Cpctl.Agent.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class ShutdownStepsTests
{
    /// <summary>A target revision whose manifests set a shutdown delay, from which the API server's grace period is derived.</summary>
    private static readonly TargetRevision Target = Observations.Target with
    {
        Pods =
        [
            .. Observations.Target.Pods.Select(pod =>
                pod with
                {
                    Manifest = "spec: {containers: [{command: [a, --shutdown-delay-duration=7s]}]}",
                }
            ),
        ],
    };

    [Fact]
    public void Next_LeaderWithTheVirtualAddress_HandsOverInOrder()
    {
        var node = Observations.Settled with
        {
            Target = Target,
            IsShuttingDown = true,
            HoldsVirtualAddress = true,
            Etcd = Observations.Settled.Etcd with { IsLeader = true, Backends = ["https://10.0.0.2:2379"] },
        };
        var stopped = new List<string>();

        while (ApplyStepPlanner.Next(node) is ApplyStep.Stop stop)
        {
            stopped.Add($"{stop.Component} {stop.Grace.TotalSeconds}");
            node = node with { Pods = [.. node.Pods.Where(run => run.ContainerId != stop.ContainerId)] };
        }

        Assert.Equal(["cpctl-operator 3", "kube-controller-manager 3", "kube-scheduler 3", "kube-apiserver 10"], stopped);
        Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(node));
        node = node with { HoldsVirtualAddress = false };
        Assert.IsType<ApplyStep.MoveLeadership>(ApplyStepPlanner.Next(node));
        Assert.IsType<ApplyStep.ShutDown>(ApplyStepPlanner.Next(node with { Etcd = node.Etcd with { IsLeader = false } }));
    }

    [Fact]
    public void Next_InAnyState_LeavesManifestsEtcdAndTheAgentAlone_AndDoesNotDelayALoneNode() =>
        Observations
            .Any.Seeded()
            .Sample(node =>
            {
                var step = ApplyStepPlanner.Next(node with { Target = Target, IsShuttingDown = true });

                Assert.True(
                    node.Etcd.Backends.Count == 0
                        ? step is ApplyStep.ShutDown
                        : step
                            is ApplyStep.ShutDown
                                or ApplyStep.MoveLeadership
                                or ApplyStep.Stop { Component: not (ComponentNames.Etcd or ComponentNames.Agent) }
                );
            });
}
