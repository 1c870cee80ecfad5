using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.TestSupport;

/// <summary>What the tests of the status controller share.</summary>
internal static class StatusSteps
{
    public static ControlPlaneSpec Changed(string eventTtl) =>
        TestSpecs.Spec() with
        {
            ApiServer = new ApiServerSpec { EventTTL = eventTtl },
        };

    public static async Task WellAsync(this FakeCluster cluster)
    {
        await cluster.ReconcileRevisionsAsync();
        cluster.PutNode("cp1", target: 1, runs: 1);
        cluster.PutNode("cp2", target: 1, runs: 1);
        cluster.Progress.Step = new RolloutStep.Settled();
    }

    public static Condition Condition(this FakeCluster cluster, string type) =>
        cluster.ControlPlane.Status!.Conditions.Single(condition => condition.Type == type);
}
