using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Events;

namespace Cpctl.Agent.Reporting;

/// <summary>
/// Maps a completed step of the agent to a Kubernetes Event. Steps that only prepare or remove files get no Event, because the Events of
/// related steps cover them.
/// </summary>
internal static class StepEventMapper
{
    /// <param name="revision">The target revision.</param>
    /// <param name="failure">Why the target revision failed, if it did.</param>
    public static EventContent? Of(ApplyStep step, long revision, string? failure) =>
        step switch
        {
            ApplyStep.PullImage => EventContent.Normal(EventReasons.ImagePulled, $"{step.Text} (revision {revision})"),
            ApplyStep.WriteKubeletFiles => EventContent.Normal(EventReasons.KubeletConfigured, $"{step.Text} (revision {revision})"),
            ApplyStep.WriteManifest => EventContent.Normal(EventReasons.ComponentStarted, $"{step.Text} (revision {revision})"),
            ApplyStep.Redirect => EventContent.Normal(EventReasons.ApiServerSwitched, $"{step.Text} (revision {revision})"),
            ApplyStep.MoveLeadership => EventContent.Normal(
                EventReasons.EtcdLeadershipMoved,
                $"{step.Text}, because etcd restarts here (revision {revision})"
            ),
            ApplyStep.ArchiveEtcd => EventContent.Warning(EventReasons.EtcdDataArchived, step.Text),
            ApplyStep.ArchiveManifest => EventContent.Warning(EventReasons.ManifestArchived, step.Text),
            ApplyStep.Commit commit => EventContent.Normal(EventReasons.RevisionCommitted, $"revision {commit.Revision} is committed"),
            ApplyStep.FallBack back => EventContent.Warning(
                EventReasons.RevisionFailed,
                $"revision {back.Revision} failed on this node: {failure ?? back.Reason}"
            ),
            _ => null,
        };
}
