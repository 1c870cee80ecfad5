using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Standard advice for fixing a problem in the cluster's status, looked up by the problem's reason. Problems that need specific advice
/// include it in their message.
/// </summary>
internal static class ProblemRemediationHints
{
    /// <summary>The problem's message, followed by the remedy unless the message ends with advice in parentheses.</summary>
    public static string Complete((string Reason, string Message) problem) =>
        Of(problem.Reason) is { } remedy && !problem.Message.EndsWith(')') ? $"{problem.Message} ({remedy})" : problem.Message;

    private static string? Of(string reason) =>
        reason switch
        {
            ConditionReasons.ComponentNotReady => "its log on the node shows more",
            ConditionReasons.NodeUnobserved => "the log of cpctl-agent on the node shows why",
            ConditionReasons.ClockDiffers or ConditionReasons.CertificateNotYetValid => "compare `timedatectl` on the nodes",
            ConditionReasons.EtcdMemberUnhealthy => "check that its machine is up, and run `cpctl status` there",
            ConditionReasons.EtcdMemberWithoutNode =>
                "if the CRD was deleted, wait for the objects to return; stop only a member that was added by hand",
            ConditionReasons.EtcdAlarm => "see `cpctl etcd alarms --help`",
            ConditionReasons.CertificateExpired or ConditionReasons.CertificateOverdue => "see `cpctl certs list` and the agent's log",
            ConditionReasons.AuthorityExpiresSoon => "replace it with `cpctl certs rotate`",
            _ => null,
        };
}
