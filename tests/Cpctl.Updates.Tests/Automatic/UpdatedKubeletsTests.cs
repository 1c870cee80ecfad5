using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using Cpctl.Updates.Automatic;

namespace Cpctl.Updates.Tests.Automatic;

/// <summary>Kubelets from images, after the control plane has gone from v1.30.2 to v1.30.3.</summary>
[Trait("Category", "Unit")]
public sealed class UpdatedKubeletsTests
{
    private const string Old = "v1.30.2";
    private const string New = "v1.30.3";

    private static readonly DateTimeOffset Now = Situations.Now;

    [Theory]
    [InlineData(0, Old, false, "cp1")]
    [InlineData(0, New, false, null)]
    [InlineData(1, New, false, "cp2")]
    [InlineData(1, New, true, null)]
    public void Pool_GivesControlPlaneNodesOneAtATime_AndOnlyAfterAVerification(int verified, string first, bool hold, string? next) =>
        Assert.Equal(next, Next(Cluster(verified, hold), (Node("cp1", first, first), first), (Node("cp2", Old, Old), Old)));

    [Fact]
    public void Pool_NodeJoinsWhileUpdatesAreHeld_GetsItsKubelet() =>
        Assert.Equal("cp2", Next(Cluster(0, hold: true), (Node("cp1", Old, Old), Old), (Node("cp2", null, null), Old)));

    [Theory]
    [InlineData(Old, Old, AgentPhases.Failed, 0, "cp1", null)]
    [InlineData(New, Old, AgentPhases.Applying, 0, "cp1", null)]
    [InlineData(New, Old, AgentPhases.Failed, 0, "cp1", "kubelet v1.30.3 failed on cp1: it ended")]
    [InlineData(New, Old, AgentPhases.Applying, 60, "cp1", null)]
    [InlineData(New, New, AgentPhases.Ready, 0, null, null)]
    public void Outcome_CountsWhatNodesDidWithThisRelease(
        string given,
        string runs,
        string phase,
        int silentMinutes,
        string? behind,
        string? failure
    )
    {
        var node = Node("cp1", given, runs);
        (node.Status!.Phase, node.Status.FailureReason, node.Status.LastHeartbeat) = (phase, "it ended", Now.AddMinutes(-silentMinutes));

        var outcome = KubeletUpdateState.Of(Cluster(0, hold: false).Spec, [], [node], [Waves.Node("cp1", runs)], Now);

        Assert.Equal((behind, failure), (outcome.Behind.SingleOrDefault(), outcome.Failure?.Message));
    }

    private static string? Next(ControlPlane cluster, params (ControlPlaneNode Node, string Kubelet)[] nodes)
    {
        var pool = PoolRollouts.Of(
            PoolRollouts.Unpooled,
            cluster,
            [.. nodes.Select(one => one.Node)],
            [.. nodes.Select(one => Waves.Node(one.Node.Metadata.Name!, one.Kubelet))],
            new Dictionary<string, Secret>(StringComparer.Ordinal),
            Now
        );
        return (pool.Step as BatchRolloutStep.Assign)?.Nodes.Single();
    }

    private static ControlPlane Cluster(int verified, bool hold)
    {
        var controlPlane = Situations.ControlPlane(Situations.Updates with { Hold = hold });
        controlPlane.Spec.Kubelet = new() { Source = new() { Type = KubeletSourceSpec.ImageType } };
        controlPlane.Status!.Version = New;
        controlPlane.Status.Conditions = [.. controlPlane.Status.Conditions, Waves.SpecValid(controlPlane.Metadata.Generation)];
        var begun = Situations.Begun(Situations.Next);
        return Situations
            .Of(controlPlane, begun with { Target = begun.Target! with { CompletedAt = Now, Verified = verified } })
            .ControlPlane;
    }

    private static ControlPlaneNode Node(string name, string? given, string? runs) =>
        new()
        {
            Metadata = new() { Name = name },
            Spec = new() { Role = NodeRoles.ControlPlane, PoolKubelet = Settings(given) },
            Status = new() { LastHeartbeat = Now, PoolKubeletId = PoolKubelet.IdOf(Settings(runs)) },
        };

    private static string? Settings(string? version) =>
        version is null
            ? null
            : PoolKubelet.Write(
                new()
                {
                    Source = new() { Type = KubeletSourceSpec.ImageType, Image = $"registry.k8s.io/kubelet:{version}" },
                }
            );
}
