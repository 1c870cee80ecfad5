using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>An operation's request for permission to disrupt one control-plane node. Only one request is granted at a time.</summary>
/// <param name="Node">The node, which is also the name of its etcd member.</param>
/// <param name="Operation">One of <see cref="DisruptionKinds"/>.</param>
/// <param name="Id">Distinguishes requests for the same kind of operation; for a rollout, it is the revision's number.</param>
/// <param name="StopsEtcd">Whether the node's etcd member may stop serving, so that the other members must keep the quorum.</param>
public sealed record DisruptionRequest(string Node, string Operation, string Id, bool StopsEtcd = true)
{
    /// <summary>Follows the revision's number in the id of a request that <see cref="IsUnreported"/>.</summary>
    public const string Again = " again";

    /// <summary>The reason for disrupting the node, as a noun phrase for messages.</summary>
    public string Reason =>
        Operation switch
        {
            DisruptionKinds.Rollout => $"revision {Id}",
            DisruptionKinds.Restart => "a requested restart",
            DisruptionKinds.Reboot => "a reboot",
            DisruptionKinds.RuntimeRestart => $"a restart of {Id}",
            DisruptionKinds.MachineTrial => $"machine configuration {Id}",
            DisruptionKinds.Defragmentation => "a defragmentation",
            DisruptionKinds.QuotaChange => "a change of etcd's quota",
            DisruptionKinds.Removal => "the removal of its etcd member",
            DisruptionKinds.Repair => "the repair of its etcd member",
            DisruptionKinds.Restore => "a restore in place",
            DisruptionKinds.Adoption => "its adoption",
            DisruptionKinds.Ejection => "its return to kubeadm",
            _ => Operation,
        };

    /// <summary>
    /// Whether the node's agent carries the operation out. The leading operator then renews and releases the permission to disrupt the node
    /// on the agent's behalf.
    /// </summary>
    [JsonIgnore]
    public bool IsForAgent =>
        Operation is DisruptionKinds.Rollout or DisruptionKinds.Restart or DisruptionKinds.Reboot or DisruptionKinds.MachineTrial;

    /// <summary>
    /// Whether an agent returns to its last good revision without a failure. Its status does not show that, so the operator neither renews
    /// nor releases the grant. Earlier releases do the same, because the id is no number.
    /// </summary>
    [JsonIgnore]
    public bool IsUnreported => Operation == DisruptionKinds.Rollout && Id.EndsWith(Again, StringComparison.Ordinal);

    /// <summary>Creates an operation's request for permission to disrupt the node of an etcd member.</summary>
    public static DisruptionRequest Of(ObservedMember member, string operation) =>
        new(member.Info.Display, operation, MemberId.ToText(member.Id));

    /// <summary>
    /// Whether both disruption requests belong to the same operation on the same node. Ids are ignored for work that an agent carries out,
    /// because a newer revision or machine configuration replaces the older one.
    /// </summary>
    public bool Continues(DisruptionRequest? other) =>
        other is not null && other.Node == Node && other.Operation == Operation && (IsForAgent || other.Id == Id);

    public bool IsSameRequest(DisruptionRequest? other) => Continues(other) && other!.Id == Id;

    /// <summary>Finds the node's etcd member; null if it has none.</summary>
    public ObservedMember? MemberIn(ClusterView view) => view.Members.FirstOrDefault(member => member.Info.Display == Node);
}
