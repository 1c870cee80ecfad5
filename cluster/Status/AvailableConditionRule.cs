using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Observation;

namespace Cpctl.Cluster.Status;

/// <summary>Decides the Available condition: whether clients can use the control plane.</summary>
internal static class AvailableConditionRule
{
    public static ConditionResult Decide(StatusInputs inputs)
    {
        var reachable = inputs.Rollout.Where(node => node.IsObserved).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var serving = inputs.Nodes.Count(node => reachable.Contains(node.Metadata.Name!) && HasReadyApiServer(node));
        var voters = (inputs.ControlPlane.Status?.Etcd?.Members ?? []).Where(member => !member.IsLearner).ToArray();
        var healthy = voters.Count(member => member.Healthy);
        var message = $"{serving} of {inputs.Nodes.Count} API servers are ready; {healthy} of {voters.Length} etcd voters are healthy";
        if (voters.Length > 0 && healthy < ClusterView.QuorumOf(voters.Length))
            return ConditionResult.False(ConditionTypes.Available, ConditionReasons.EtcdWithoutQuorum, message);

        if (serving == 0 && inputs.Rollout.Any(node => node.Reachable && !node.IsObserved))
            return new ConditionResult(ConditionTypes.Available, ConditionStatus.Unknown, ConditionReasons.NodeUnobserved, message);

        return serving == 0
            ? ConditionResult.False(ConditionTypes.Available, ConditionReasons.NoApiServerReady, message)
            : ConditionResult.True(ConditionTypes.Available, ConditionReasons.AsExpected, message);
    }

    private static bool HasReadyApiServer(ControlPlaneNode node) =>
        node.Status?.Components.Any(component => component.Name == ComponentNames.ApiServer && component.Ready) == true;
}
