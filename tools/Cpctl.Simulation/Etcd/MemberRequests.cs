using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace Cpctl.Simulation.Etcd;

/// <summary>The requests that change the member list, the leader, alarms and roles. Source: etcd's etcdserver/server.go.</summary>
internal static class MemberRequests
{
    /// <summary>How long a peer must have been connected to count as healthy.</summary>
    private static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(5);

    /// <summary>The checks of --strict-reconfig-check, which the asked member makes before it proposes the change.</summary>
    public static void Check(EtcdMember member, IMessage request)
    {
        if (request is not (MemberAddRequest or MemberRemoveRequest or MemberPromoteRequest) || !member.Settings.IsStrict)
            return;

        var voters = member.Cluster.Voters.ToList();
        var started = voters.Count(voter => voter.Name.Length > 0);
        var longAgo = member.Cluster.World.Clock.Elapsed - HealthInterval;
        var healthy = 1 + member.Links.Count(link => !link.Peer.Entry.IsLearner && link.Since <= longAgo);
        var (lacksStarted, isUnhealthy) = request switch
        {
            MemberAddRequest add => (!add.IsLearner && voters.Count > 1 && !IsMajority(started, voters.Count + 1), healthy < voters.Count),
            MemberPromoteRequest => (!IsMajority(started + 1, voters.Count + 1), false),
            MemberRemoveRequest remove when voters.Find(voter => voter.Id == remove.ID) is { } leaving => (
                !IsMajority(started - (leaving.Name.Length > 0 ? 1 : 0), voters.Count - 1),
                member.IsLinkedTo(leaving) && !IsMajority(healthy - 1, voters.Count - 1)
            ),
            _ => (false, false),
        };
        if (lacksStarted)
            throw EtcdMember.Refusal(StatusCode.Unknown, "re-configuration failed due to not enough started members");
        if (isUnhealthy)
            throw EtcdMember.Refusal(StatusCode.Unavailable, "unhealthy cluster");

        static bool IsMajority(int part, int all) => part > all / 2;
    }

    /// <summary>Applies a request at a member that has a leader.</summary>
    /// <returns>Null if the request is of another kind.</returns>
    public static IMessage? Answer(EtcdMember member, IMessage request)
    {
        var cluster = member.Cluster;
        switch (request)
        {
            case MemberListRequest:
                return new MemberListResponse { Header = member.Header, Members = { cluster.Committed.Members } };
            case MemberAddRequest add:
                RequireUnused(cluster, add.PeerURLs[0], null);
                Require(!add.IsLearner || cluster.Members.All(one => !one.IsLearner), "too many learner members in cluster");
                return new MemberAddResponse { Member = cluster.Add(add.PeerURLs[0], add.IsLearner).ToMessage(), Header = member.Header };
            case MemberRemoveRequest remove:
                cluster.Remove(Find(cluster, remove.ID));
                return new MemberRemoveResponse { Header = member.Header };
            case MemberPromoteRequest promote:
                var learner = Find(cluster, promote.ID);
                var matched = (learner.Running?.Applied ?? learner.Acknowledged).Index;
                Require(learner.IsLearner, "can only promote a learner member");
                Require(matched >= 0.9 * cluster.Committed.Index, "can only promote a learner member which is in sync with leader");
                learner.IsLearner = false;
                return Commit(new MemberPromoteResponse { Header = member.Header });
            case MemberUpdateRequest update:
                var moved = Find(cluster, update.ID);
                RequireUnused(cluster, update.PeerURLs[0], moved);
                moved.PeerUrl = update.PeerURLs[0];
                return Commit(new MemberUpdateResponse { Header = member.Header });
            case AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Get }:
                return Commit(new AlarmResponse { Header = member.Header, Alarms = { cluster.Alarms } });
            case AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Deactivate } disarm:
                cluster.Alarms.RemoveAll(alarm => alarm.MemberID == disarm.MemberID && alarm.Alarm == disarm.Alarm);
                return Commit(new AlarmResponse { Header = member.Header });
            case AuthRoleListRequest:
                return Commit(new AuthRoleListResponse { Header = member.Header, Roles = { cluster.Roles } });
            case AuthRoleAddRequest role:
                Require(cluster.Roles.Add(role.Name), "role name already exists");
                return Commit(new AuthRoleAddResponse { Header = member.Header });
            case AuthRoleDeleteRequest role:
                Require(cluster.Roles.Remove(role.Role), "role name not found");
                return Commit(new AuthRoleDeleteResponse { Header = member.Header });
            case DowngradeRequest { Action: DowngradeRequest.Types.DowngradeAction.Validate }:
                return new DowngradeResponse { Header = member.Header };
            default:
                return null;
        }

        IMessage Commit(IMessage answer)
        {
            cluster.Commit();
            return answer;
        }
    }

    public static async Task<IMessage> MoveLeaderAsync(EtcdMember member, ulong targetId, CancellationToken cancellationToken)
    {
        var cluster = member.Cluster;
        Require(cluster.Leader == member.Entry, "not leader");
        var target = cluster.Voters.FirstOrDefault(voter => voter.Id == targetId);
        Require(target is not null, "bad leader transferee");
        await cluster.World.DelayAsync(0.05, cancellationToken);
        if (cluster.Leader == member.Entry && target != member.Entry && target!.Running is { } running && cluster.CanLead(running))
            cluster.Elect(target);

        if (cluster.Leader == target)
            return new MoveLeaderResponse();

        // etcd waits for the transfer until the client gives up.
        await cluster.World.DelayAsync(30, cancellationToken);
        throw EtcdMember.Refusal(StatusCode.Unknown, "request timed out, leader transfer took too long");
    }

    private static MemberEntry Find(EtcdCluster cluster, ulong id) =>
        cluster.Members.FirstOrDefault(member => member.Id == id) ?? throw EtcdMember.Refusal(StatusCode.NotFound, "member not found");

    private static void RequireUnused(EtcdCluster cluster, string peerUrl, MemberEntry? except) =>
        Require(cluster.Members.All(member => member == except || member.PeerUrl != peerUrl), "Peer URLs already exists");

    private static void Require(bool condition, string error)
    {
        if (!condition)
            throw EtcdMember.Refusal(StatusCode.FailedPrecondition, error);
    }
}
