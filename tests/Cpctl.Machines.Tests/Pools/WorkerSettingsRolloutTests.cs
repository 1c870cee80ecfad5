using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Pools;

/// <summary>Each worker as "name state". Names that begin with g belong to the pool gpu, which lets two change at a time.</summary>
[Trait("Category", "Unit")]
public sealed class WorkerSettingsRolloutTests
{
    private static readonly string Settings = WorkerSettings.Write(Waves.Cluster().Spec, "");

    [Theory]
    [InlineData("g1 old; g2 old; w1 old", "Assign g1")]
    [InlineData("g1 given; g2 old; w1 old", "RolloutWaiting")]
    [InlineData("g1 new; g2 old; g3 old; g4 old; w1 old; w2 old", "Assign w1, g2, g3")]
    [InlineData("g1 new; g2 given; g3 old; g4 old", "Assign g3")]
    [InlineData("g1 new; g2 failed; w1 old", "RolloutFailed")]
    [InlineData("g1 corrected; w1 old", "RolloutWaiting")]
    [InlineData("g1 new silent; w1 old", "RolloutWaiting")]
    [InlineData("g1 old silent; w1 old", "Assign w1")]
    [InlineData("g1 old silent; w1 new", "RolloutWaiting")]
    [InlineData("g1 earlier; w1 new", "RolloutWaiting")]
    [InlineData("g1 earlier silent; w1 old", "Assign w1")]
    [InlineData("w1 new; w2 old rebooting; w3 old", "RolloutWaiting")]
    [InlineData("g1 new; w1 new", "RolloutComplete")]
    public void Of_ProvenSpec_ReachesOneWorkerAndThenBatches(string workers, string expected) =>
        Assert.Equal(expected, Text(Wave(Waves.Cluster(), Workers(workers)).Step));

    [Theory]
    [InlineData("paused", "RolloutPaused")]
    [InlineData("refused", "RolloutWaiting")]
    [InlineData("unchecked", "RolloutWaiting")]
    [InlineData("unproven", "RolloutWaiting")]
    public void Of_HeldSpec_ReachesNoWorker(string state, string expected) =>
        Assert.Equal(expected, Text(Wave(Waves.Cluster(state), Workers("w1 old")).Step));

    [Theory]
    [InlineData(1, "RolloutWaiting")]
    [InlineData(2, "Assign w1")]
    public void Of_ControlPlaneNode_GoesBeforeEveryWorker(int committed, string expected)
    {
        var node = Waves.Worker("cp1");
        (node.Spec.Role, node.Status!.LastGoodRevision) = (NodeRoles.ControlPlane, committed);

        Assert.Equal(expected, Text(Wave(Waves.Cluster(), [node, .. Workers("w1 old")]).Step));
    }

    [Theory]
    [InlineData(90, "w1 failed silent; w2 old", "RolloutFailed")]
    [InlineData(1, "w1 failed silent; w2 old", "Assign w2")]
    [InlineData(1, "w1 corrected silent; w2 new; w3 old", "Assign w3")]
    [InlineData(1, "w1 given silent; w2 old", "RolloutWaiting")]
    public void Of_Retry_PassesOverAWorkerThatFailedAndWentOff(int minutesAgo, string workers, string expected) =>
        Assert.Equal(expected, Text(Wave(Waves.Retried(minutesAgo), Workers(workers)).Step));

    [Theory]
    [InlineData("cp1 w1", "Assign w2")]
    [InlineData("w1", "RolloutWaiting")]
    public void Of_WorkerWithoutANetwork_IsHealthyOnlyIfTheControlPlaneHasNone(string without, string expected)
    {
        var first = Waves.Worker("cp1");
        (first.Spec.Role, first.Status!.LastGoodRevision) = (NodeRoles.ControlPlane, 2);
        ControlPlaneNode[] nodes = [first, .. Workers("w1 new; w2 old")];
        KubeNode[] kubeNodes = [.. nodes.Select(node => Waves.Node(node.Metadata.Name!))];
        foreach (var node in kubeNodes.IntersectBy(without.Split(' '), one => one.Metadata.Name!, StringComparer.Ordinal))
        {
            node.Status!.Conditions =
            [
                new Condition
                {
                    Type = "Ready",
                    Status = ConditionStatus.False,
                    Message = "container runtime network not ready",
                },
            ];
        }

        Assert.Equal(expected, Text(WorkerSettingsRollout.Of(Waves.Cluster(), [], nodes, kubeNodes, Waves.Now).Step));
    }

    [Fact]
    public void Over_PodNetwork_IsThatOfTheWorkersOwnSettings()
    {
        var changed = Waves.Cluster().Spec with { PodNetwork = new PodNetworkSpec { Vxlan = VxlanMode.Always } };

        Assert.DoesNotContain("podNetwork", Settings, StringComparison.Ordinal);
        Assert.Null(WorkerSettings.Over(changed, Settings)!.PodNetwork);
        Assert.Equal(changed.PodNetwork, WorkerSettings.Over(Waves.Cluster().Spec, WorkerSettings.Write(changed, ""))!.PodNetwork);
    }

    [Fact]
    public void Behind_SilentWorker_Counts() => Assert.Equal(["w1"], Wave(Waves.Cluster(), Workers("w1 old silent; w2 new")).Behind);

    [Fact]
    public void Next_CommittedAssignment_IsRemoved()
    {
        var nodes = Workers("w1 new");
        nodes[0].Spec.WorkerSettings = Settings;

        var change = Assert.Single(NodeChangePlanner.Next(Waves.Cluster(), [], Wave(Waves.Cluster(), nodes), nodes, [], Waves.Now));

        Assert.Equal("""{"spec":{"workerSettings":null}}""", change.Patch(Guid.Empty).ToJsonString());
    }

    private static WorkerSettingsRollout Wave(ControlPlane cluster, ControlPlaneNode[] nodes)
    {
        var pool = new NodePool
        {
            Metadata = new() { Name = "gpu" },
            Spec = new() { MaxUnavailable = 2 },
        };
        return WorkerSettingsRollout.Of(cluster, [pool], nodes, [.. nodes.Select(node => Waves.Node(node.Metadata.Name!))], Waves.Now);
    }

    private static ControlPlaneNode[] Workers(string text) => [.. text.Split("; ").Select(one => Worker(one.Split(' ')))];

    private static ControlPlaneNode Worker(string[] words)
    {
        var (node, state, id) = (Waves.Worker(words[0], words[0][0] == 'g' ? "gpu" : null), words[1], WorkerSettings.IdOf(Settings));
        node.Spec.WorkerSettings = state is "given" or "failed" or "corrected" ? Settings : null;
        node.Spec.Reboot = words.Contains("rebooting") ? new RebootRequest { Id = "r" } : null;
        node.Status = node.Status! with
        {
            WorkerSettingsId = state switch
            {
                "new" => id,
                "earlier" => null,
                _ => "old",
            },
            PendingWorkerSettingsId = state switch
            {
                "failed" => id,
                "corrected" => "bad",
                _ => null,
            },
            Phase = state is "failed" or "corrected" ? AgentPhases.Failed : AgentPhases.Ready,
            LastHeartbeat = words.Contains("silent") ? Waves.Now.AddHours(-1) : Waves.Now,
        };
        return node;
    }

    private static string Text(BatchRolloutStep step) =>
        step is BatchRolloutStep.Assign give ? $"Assign {string.Join(", ", give.Nodes)}" : step.GetType().Name;
}
