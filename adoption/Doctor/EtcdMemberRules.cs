using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Doctor;

/// <summary>Checks etcd's quorum, members and alarms, and compares the members with the control-plane Nodes. Pure.</summary>
internal static class EtcdMemberRules
{
    public static DoctorCheck EtcdMembers { get; } =
        new(
            "etcd-members",
            "No quorum, unhealthy members, learners, and members that do not match the Nodes (if etcd runs in pods)",
            facts => facts.Etcd.View.Judge(view => Health(view, facts).Concat(AgainstNodes(view, facts)))
        );

    public static DoctorCheck EtcdAlarms { get; } =
        new("etcd-alarms", "NOSPACE and CORRUPT", facts => facts.Etcd.View.Judge(view => Alarms(view, facts)));

    private static IEnumerable<Finding> Health(ClusterView view, DoctorObservations facts)
    {
        var remedy = facts.Remedy(
            "Check that the member's machine is up, and read etcd's log there: "
                + (facts.Node.HasEtcdPod ? "`crictl ps -a --name etcd`, then `crictl logs`." : "`journalctl -u etcd`."),
            "Check that the member's machine is up, and run `cpctl status` there. If most are lost for good, see `cpctl recover --help`."
        );
        if (!view.IsLinearizable)
        {
            var what = view.Members.Count == 0 ? "no etcd member answers" : "etcd serves no reads through a quorum";
            yield return Finding.Error($"{what}: {view.Problem}", remedy);
        }

        foreach (var member in view.Members)
        {
            foreach (var message in Problems(view with { Members = [member], Alarms = [] }, ConditionReasons.EtcdMemberUnhealthy))
                yield return Finding.Error($"{message}: {member.Problem}", remedy);
        }

        foreach (var learner in view.Learners)
        {
            var id = MemberId.ToText(learner.Id);
            yield return Finding.Warning(
                $"etcd's learner {learner.Info.Display} has no vote, and keeps other nodes from joining",
                facts.Remedy(
                    $"Unless a node is joining now, run `etcdctl member promote {id}`, or `etcdctl member remove {id}` if the join failed.",
                    "Unless a node is joining now, `cpctl status` shows what the operator waits for."
                )
            );
        }
    }

    private static IEnumerable<Finding> AgainstNodes(ClusterView view, DoctorObservations facts)
    {
        if (!facts.Node.HasEtcdPod || view.Members.Count == 0)
            return [];

        return facts.Api.Nodes.Judge(nodes =>
            [
                .. from member in view.Members
                where !nodes.Any(node => Hosts(node, member))
                let id = MemberId.ToText(member.Id)
                select Finding.Warning(
                    $"etcd member {member.Info.Display} at {string.Join(", ", member.Info.PeerUrls)} belongs to no Node",
                    facts.Remedy(
                        $"If its machine is gone for good, run `etcdctl member remove {id}`. Otherwise restart its kubelet.",
                        "`cpctl status` shows whether the operator removes the member or has its Node registered again."
                    )
                ),
                .. from node in nodes
                where NodeLabels.IsControlPlane(node.Metadata.Labels) && !view.Members.Any(member => Hosts(node, member))
                select Finding.Warning(
                    $"the control-plane Node {node.Metadata.Name} has no etcd member",
                    facts.Remedy(
                        "Run `kubeadm reset` and `kubeadm join --control-plane` on it, or `kubectl delete node` if it is gone for good.",
                        "`cpctl status` shows what its member waits for. If the machine is gone for good, run `cpctl node remove`."
                    )
                ),
            ]
        );
    }

    /// <summary>
    /// Whether an etcd member runs on a Node. Names can differ: extraArgs may rename a member, and an unstarted one has no name.
    /// </summary>
    private static bool Hosts(KubeNode node, ObservedMember member) =>
        member.Info.Name == node.Metadata.Name
        || member.Info.PeerUrls.Any(peer =>
            Uri.TryCreate(peer, UriKind.Absolute, out var url) && node.Status?.Addresses.Any(own => own.Address == url.IdnHost) == true
        );

    private static IEnumerable<Finding> Alarms(ClusterView view, DoctorObservations facts)
    {
        if (view.Members.All(member => member.Status is null))
            return [DoctorCheck.Unchecked("no etcd member answers")];

        return from alarm in view.Alarms.Count > 0 ? view.Alarms : AlarmsInStatus(view)
            from message in Problems(view with { Members = [], Alarms = [alarm] }, ConditionReasons.EtcdAlarm)
            select Finding.Error(
                $"{message}, so etcd refuses writes",
                alarm.Kind == EtcdAlarmKind.NoSpace
                    ? facts.Remedy(
                        "Run `etcdctl compact REVISION` and `etcdctl defrag --cluster`, or raise --quota-backend-bytes. "
                            + "Then run `etcdctl alarm disarm`.",
                        "The operator frees what space it can. If the alarm stays, see `cpctl etcd alarms --help`."
                    )
                    : facts.Remedy(
                        "Find the member that differs with `etcdctl endpoint hashkv --cluster`, remove it, and join its node again. "
                            + "Then run `etcdctl alarm disarm`.",
                        "Run `cpctl etcd repair`."
                    )
            );
    }

    /// <summary>Parses etcd's alarms from each member's status ("memberID:N alarm:KIND"), because listing alarms needs a quorum.</summary>
    private static IEnumerable<EtcdAlarm> AlarmsInStatus(ClusterView view) =>
        from member in view.Members
        from error in member.Status?.Errors ?? []
        let words = error.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries)
        where words is [.., "alarm", _]
        select new EtcdAlarm(
            words is ["memberID", var number, ..] && ulong.TryParse(number, out var id) ? id : 0,
            Enum.TryParse<EtcdAlarmKind>(words[^1], ignoreCase: true, out var kind) ? kind : EtcdAlarmKind.Other
        );

    /// <summary>Returns the messages of the etcd problems with the given reason code, as <c>cpctl status</c> shows them.</summary>
    private static IEnumerable<string> Problems(ClusterView view, string reason) =>
        EtcdProblemRules
            .Problems(EtcdClusterStatusBuilder.Of(view, [], knownEpoch: null), nodes: null)
            .Where(problem => problem.Reason == reason)
            .Select(problem => problem.Message);
}
