using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.StaticPods.NodeObjects;
using CsCheck;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.Status;

/// <summary>When no operator runs, another process that judges the nodes reaches the operator's verdict from the same facts.</summary>
[Trait("Category", "Unit")]
public sealed class NodeProblemRulesTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static Gen<ControlPlaneNode> Node =>
        Gen.Select(
            Gen.Select(Gen.Int[1, 2], Gen.Int[0, 2], Gen.Int[0, 2], Gen.Int[0, 200]),
            Gen.Select(Gen.Bool, Gen.Bool, Gen.Int[-2, 400], Gen.Bool),
            (revisions, state) =>
                new ControlPlaneNode
                {
                    Spec = new ControlPlaneNodeSpec { TargetRevision = revisions.Item1 },
                    Status = new ControlPlaneNodeStatus
                    {
                        CurrentRevision = revisions.Item2 == 0 ? null : revisions.Item2,
                        LastGoodRevision = revisions.Item2 == 0 ? null : revisions.Item2,
                        FailedRevision = revisions.Item3 == 0 ? null : revisions.Item3,
                        LastHeartbeat = Now.AddSeconds(-revisions.Item4),
                        Components =
                        [
                            new ComponentStatus { Name = "kubelet", Ready = state.Item1 },
                            new ComponentStatus { Name = "etcd", Ready = state.Item2 },
                        ],
                        Certificates =
                        [
                            new CertificateStatus
                            {
                                Name = "apiserver",
                                NotBefore = Now.AddDays(state.Item3 - 365),
                                NotAfter = Now.AddDays(state.Item3),
                                RenewAt = Now.AddDays(state.Item3 - 73),
                                RenewedBy = state.Item4 ? "agent" : null,
                            },
                        ],
                    },
                }
        );

    [Fact]
    public void Judge_AnyNodes_SaysWhatTheConditionSays() =>
        Node.Array[1, 4]
            .Seeded()
            .Sample(nodes =>
            {
                for (var i = 0; i < nodes.Length; i++)
                    nodes[i].Metadata.Name = $"cp{i + 1}";
                var controlPlane = new ControlPlane();
                var inputs = StatusInputsOf(controlPlane, nodes, Now) with { Rollout = RolloutNodeList.Read(nodes, controlPlane, Now) };
                var condition = DegradedConditionRule.Decide(inputs);

                var judged = NodeProblemRules.Judge(controlPlane, nodes, Now, cause: null);

                Assert.Equal(condition.Status == ConditionStatus.True ? condition.Message : "", string.Join("; ", judged));
            });
}
