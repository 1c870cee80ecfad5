using Cpctl.Agent.Certificates;
using Cpctl.Agent.Planning;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.MainLoop;

/// <summary>Decides how long one attempt of a step may take, and which failed attempts count against a revision. Pure.</summary>
internal static class StepTimeouts
{
    /// <summary>The timeout of steps that wait for the operator or for a container, or that move etcd's database.</summary>
    public static readonly TimeSpan Slow = TimeSpan.FromMinutes(2);

    public static TimeSpan Of(ApplyStep step) =>
        step switch
        {
            ApplyStep.PullImage => TimeSpan.FromMinutes(11),
            ApplyStep.Stop stop => stop.Grace + TrackedWorkAttempt.DefaultLimit,
            ApplyStep.Prepare or ApplyStep.Restart or ApplyStep.ArchiveEtcd or ApplyStep.ArchiveBootstrapData => Slow,
            _ => TrackedWorkAttempt.DefaultLimit,
        };

    /// <summary>
    /// Whether a step's failure counts towards reverting the revision. Failures that depend on the API, the operator, other etcd members or
    /// an unreachable container runtime do not. Image pulls have their own timeout.
    /// </summary>
    public static bool Counts(ApplyStep step, Exception error) =>
        step is { IsAction: true } and not (ApplyStep.PullImage or ApplyStep.MoveLeadership or ApplyStep.FallBack)
        && error is not (KubernetesApiException or KubernetesTransportException or KeysPendingException)
        && error is not CriException { IsUnreachable: true };
}
