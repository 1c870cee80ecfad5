using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;

namespace Cpctl.Cluster.Status;

/// <summary>Finds etcd problems, for the Degraded condition and for diagnostics while the API is down. Pure.</summary>
public static class EtcdProblemRules
{
    /// <param name="etcd">The state that the members report; null if unknown.</param>
    /// <param name="nodes">The names of all ControlPlaneNodes; null if the caller does not know them all.</param>
    public static IReadOnlyList<(string Reason, string Message)> Problems(EtcdClusterStatus? etcd, IReadOnlySet<string>? nodes) =>
        etcd is null
            ? []
            : [.. Members(etcd, nodes), .. etcd.SetByHand.Select(what => (ConditionReasons.EtcdSetByHand, what)), .. Content(etcd)];

    private static IEnumerable<(string, string)> Members(EtcdClusterStatus etcd, IReadOnlySet<string>? nodes)
    {
        foreach (var member in etcd.Members)
        {
            if (member is { Healthy: false, IsLearner: false })
            {
                yield return (ConditionReasons.EtcdMemberUnhealthy, $"etcd member {member.Name} ({member.Id}) is unhealthy");
            }
            else if (member.Name.Length > 0 && member.Name != MembershipRequests.BootstrapName && nodes?.Contains(member.Name) == false)
            {
                yield return (
                    ConditionReasons.EtcdMemberWithoutNode,
                    $"etcd member {member.Name} ({member.Id}) belongs to no ControlPlaneNode"
                );
            }
        }
    }

    private static IEnumerable<(string, string)> Content(EtcdClusterStatus etcd)
    {
        foreach (var alarm in etcd.Alarms)
            yield return (ConditionReasons.EtcdAlarm, $"etcd member {alarm.MemberId} has raised the alarm {alarm.Kind}");

        if (EtcdMismatchMessage.Text(etcd) is { } difference)
            yield return (ConditionReasons.EtcdContentDiffers, difference);
    }
}
