using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.Pki.Leaves;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.Status;

/// <summary>Finds node problems, for the Degraded condition and for diagnostics while no operator works. Pure.</summary>
internal static class NodeProblemRules
{
    /// <summary>Applies the Degraded condition's node rules, for use when no operator keeps that condition up to date.</summary>
    /// <param name="controlPlane">The last observed ControlPlane; may be empty.</param>
    /// <param name="now">The caller's time; a node that checks itself uses its own clock.</param>
    /// <param name="cause">The cause of rejected writes; null if none is known.</param>
    /// <returns>One clause per problem.</returns>
    public static IReadOnlyList<string> Judge(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        DateTimeOffset now,
        ApiRejectionCause? cause
    )
    {
        ControlPlaneNode[] all = [.. nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane)];
        var workers = nodes.Where(node => node.Spec.Role == NodeRoles.Worker);
        var inputs = new StatusInputs
        {
            ControlPlane = controlPlane,
            Nodes = all,
            Rollout = RolloutNodeList.Read(all, controlPlane, now),
            VersionOf = _ => null,
            Now = now,
        };
        return
        [
            .. Problems(inputs, cause)
                .Concat(Certificates(inputs))
                .Concat(RepeatedFailureRules.Problems(all.Concat(workers), now))
                .Select(ProblemRemediationHints.Complete),
        ];
    }

    internal static IEnumerable<(string Reason, string Message)> Problems(StatusInputs inputs) =>
        Problems(inputs, LeaseCrashHint.Cause(inputs.Nodes));

    private static IEnumerable<(string Reason, string Message)> Problems(StatusInputs inputs, ApiRejectionCause? cause) =>
        [
            .. Duplicates(inputs),
            .. FailedRevisions(inputs),
            .. StopWithoutNode(inputs),
            .. SilentNodes(inputs),
            .. UnobservedNodes(inputs),
            .. DeletedNodes(inputs),
            .. MissingSigners(inputs),
            .. KmsPlugins(inputs),
            .. StrayManifests(inputs),
            .. UnreadyComponents(inputs, cause),
            .. VirtualAddress(inputs),
            .. OutdatedFacts(inputs),
        ];

    private static IEnumerable<(string, string)> Duplicates(StatusInputs inputs) =>
        from node in inputs.Nodes.Concat(inputs.Workers)
        where node.Status?.Duplicate is not null
        let boot = node.Status!.Duplicate!.BootId is { } id ? $" whose /run/cpctl/boot-id is {id}" : ""
        let state = node.Status!.Duplicate!.Problem is { } why
            ? $"can't stop its pods: {RepeatedFailureRules.Shorten(why)}"
            : "stands still"
        select (
            ConditionReasons.DuplicateMachine,
            $"two machines claim to be {node.Metadata.Name}: the one at {node.Spec.Ip} keeps its place, and the one at "
                + $"{node.Status!.Duplicate!.Address}{boot} {state} (switch that one off, or run `cpctl reset` on it)"
        );

    private static IEnumerable<(string, string)> FailedRevisions(StatusInputs inputs) =>
        from node in inputs.Rollout
        where node.Failed is { } failed && failed == node.Target
        select (
            ConditionReasons.RevisionFailed,
            $"revision {node.Failed} failed on {node.Name}{(node.LastGood is { } good ? $", which runs {good} again" : "")}: "
                + $"{node.FailureReason ?? "no reason was given"} "
                + "(correct the spec, or retry with `cpctl rollout retry`)"
        );

    /// <summary>Reports a revision that failed on a node which has since left the control plane and no longer reports it.</summary>
    private static IEnumerable<(string, string)> StopWithoutNode(StatusInputs inputs) =>
        inputs.LatestStop is { } stop && !inputs.Rollout.Any(node => node.Name == stop.Node && node.Failed == node.Target)
            ? [(ConditionReasons.RevisionFailed, stop.Reason)]
            : [];

    private static IEnumerable<(string, string)> SilentNodes(StatusInputs inputs) =>
        from node in inputs.Rollout
        where AgentLiveness.IsLate(Find(inputs, node.Name), inputs.Now) && !(node.IsNew && Heartbeat(inputs, node.Name) is null)
        select (
            ConditionReasons.NodeSilent,
            $"the agent of {node.Name} has not reported since {(Heartbeat(inputs, node.Name) is { } last ? Rfc3339.Seconds(last) : "")}"
                + " (check that the machine is up and reaches the API; `cpctl status` there asks the agent, "
                + "and `cpctl machine repair` names what keeps it from starting)"
        );

    /// <summary>
    /// Reports each node whose agent still sends heartbeats but no longer checks the node's components. That is one problem per node, not
    /// one per component; the agent's list of failures gives the cause.
    /// </summary>
    private static IEnumerable<(string, string)> UnobservedNodes(StatusInputs inputs) =>
        from node in inputs.Rollout
        let reported = Find(inputs, node.Name)
        where !node.IsObserved && !AgentLiveness.IsLate(reported, inputs.Now) && reported.Spec.Leave != true
        select (
            ConditionReasons.NodeUnobserved,
            $"the state of {node.Name} is unknown: its agent reports, but has not observed the node recently"
        );

    private static IEnumerable<(string, string)> OutdatedFacts(StatusInputs inputs) =>
        from node in inputs.Rollout
        where node is { IsObserved: true, IsNew: false, IsLeaving: false, IsShuttingDown: false }
        let fields = string.Join(", ", AgentLiveness.OutdatedFacts(Find(inputs, node.Name)).Select(name => $"status.{name}"))
        where fields.Length > 0
        select (
            ConditionReasons.NodeUnobserved,
            $"the state of {node.Name} is partly unknown: its agent has not observed {fields} recently"
        );

    private static IEnumerable<(string, string)> DeletedNodes(StatusInputs inputs) =>
        from node in inputs.Nodes
        where node.Spec.RegisterNode is not null && node.Spec.Leave != true
        select (
            ConditionReasons.NodeDeleted,
            $"the Node of {node.Metadata.Name} was deleted while its agent reports: "
                + "its kubelet recreates it when it restarts, which its agent "
                + $"{(node.Status?.RegisteredNode == node.Spec.RegisterNode ? "has asked for" : "will ask for")}; "
                + $"it stays a member of etcd (to remove the node: `cpctl node remove {node.Metadata.Name}`)"
        );

    private static IEnumerable<(string, string)> MissingSigners(StatusInputs inputs) =>
        from node in inputs.Nodes
        where node.Status?.Signers?.Problem is not null
        select (
            ConditionReasons.SignersMissing,
            $"the cluster's keys on {node.Metadata.Name} can't be used: {node.Status!.Signers!.Problem} (its agent restores "
                + "them from a spare copy or from the API; if it can't, run `cpctl reset` there and join the node again)"
        );

    private static IEnumerable<(string, string)> KmsPlugins(StatusInputs inputs) =>
        from node in inputs.Nodes
        from plugin in node.Status?.KmsPlugins ?? []
        where plugin.Problem is not null
        select (
            ConditionReasons.KmsPluginNotReady,
            $"the KMS plugin at {plugin.Endpoint} on {node.Metadata.Name} can't be used: "
                + $"{plugin.Problem} (start or repair it; until then, changes of the encryption key and new API servers that need it wait)"
        );

    private static IEnumerable<(string, string)> StrayManifests(StatusInputs inputs) =>
        from node in inputs.Nodes
        from file in node.Status?.StrayManifests ?? []
        select (
            ConditionReasons.StrayManifest,
            $"{file} on {node.Metadata.Name} is in the manifest directory, "
                + "and the kubelet runs it whatever its suffix (move it away; copies of cpctl's own manifests are archived)"
        );

    private static IEnumerable<(string, string)> UnreadyComponents(StatusInputs inputs, ApiRejectionCause? cause) =>
        from node in inputs.Rollout
        where node.IsObserved && !node.IsNew && (!node.IsBusy || node.IsHeldUp)
        from component in inputs.Nodes.First(other => other.Metadata.Name == node.Name).Status!.Components
        where !component.Ready && (!node.IsBusy || component.Name == ComponentNames.Kubelet)
        select (
            ConditionReasons.ComponentNotReady,
            $"{component.Name} on {node.Name} is not "
                + $"ready{(component.Message is { Length: > 0 } message ? $": {message}" : "")}{LeaseCrashHint.Note(component.Name, cause)}"
        );

    /// <summary>
    /// Reports the nodes' problems with the virtual IP. Skips nodes in a rollout, whose agent may report a false problem: it gets the Linux
    /// capability that its network probes need only when the rollout replaces its pod.
    /// </summary>
    private static IEnumerable<(string, string)> VirtualAddress(StatusInputs inputs) =>
        from node in inputs.Rollout
        where node.IsObserved && !node.IsNew && !node.IsBusy
        let problem = inputs.Nodes.First(other => other.Metadata.Name == node.Name).Status?.VirtualIP?.Problem
        where problem is not null
        group node.Name by problem into same
        select (ConditionReasons.VirtualIPProblem, $"the virtual address has a problem on {string.Join(", ", same)}: {same.Key}");

    /// <summary>Reports certificates that are expired, not yet valid or overdue for renewal, and CAs that expire soon.</summary>
    internal static IEnumerable<(string Reason, string Message)> Certificates(StatusInputs inputs) =>
        from node in inputs.Nodes
        from certificate in node.Status?.Certificates ?? []
        let problem = Problem(certificate, node.Metadata.Name, inputs.Now)
        where problem is not null
        orderby certificate.NotAfter
        select problem.Value;

    private static (string, string)? Problem(CertificateStatus certificate, string? node, DateTimeOffset now) =>
        (CertificateStateRule.Of(certificate, now), certificate.RenewedBy) switch
        {
            (CertificateState.Expired, _) => (
                ConditionReasons.CertificateExpired,
                $"certificate {certificate.Name} on {node} expired at {Rfc3339.Seconds(certificate.NotAfter)}"
            ),
            (CertificateState.NotYetValid, _) => (
                ConditionReasons.CertificateNotYetValid,
                $"certificate {certificate.Name} on {node} is not valid before {Rfc3339.Seconds(certificate.NotBefore!.Value)}: "
                    + "a clock is wrong"
            ),
            (CertificateState.Overdue, null) => (
                ConditionReasons.AuthorityExpiresSoon,
                $"authority {certificate.Name} on {node} expires at {Rfc3339.Seconds(certificate.NotAfter)}"
            ),
            (CertificateState.Overdue, _) => (
                ConditionReasons.CertificateOverdue,
                $"certificate {certificate.Name} on {node} should have been renewed at {Rfc3339.Seconds(certificate.RenewAt!.Value)} "
                    + $"and expires at {Rfc3339.Seconds(certificate.NotAfter)}"
            ),
            _ => null,
        };

    private static DateTimeOffset? Heartbeat(StatusInputs inputs, string name) => Find(inputs, name).Status?.LastHeartbeat;

    private static ControlPlaneNode Find(StatusInputs inputs, string name) => inputs.Nodes.First(node => node.Metadata.Name == name);
}
