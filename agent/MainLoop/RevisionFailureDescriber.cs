using System.Text;
using Cpctl.Agent.Planning;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.MainLoop;

/// <summary>Describes why a revision failed: the component, its container's exit code and last log lines.</summary>
internal sealed class RevisionFailureDescriber(ICri cri, NodePaths paths)
{
    private const int LogLines = 10;

    /// <summary>The maximum length of the report, which is shown in tables and stored in an object of limited size.</summary>
    private const int MaxCharacters = 2048;

    public async Task<string> DescribeAsync(ApplyStep.FallBack failure, NodeObservation node, CancellationToken cancellationToken)
    {
        var text = new StringBuilder(failure.Reason);
        if (failure.Component is { } component && node.Target.Pod(component) is { } pod)
        {
            var run = node.Pods.Where(candidate => candidate.PodName == pod.PodName).MaxBy(candidate => candidate.Restarts);
            await AppendAsync(text, run, cancellationToken);
        }

        return text.Length <= MaxCharacters ? text.ToString() : string.Concat(text.ToString().AsSpan(0, MaxCharacters - 1), "…");
    }

    private async Task AppendAsync(StringBuilder text, RuntimePod? run, CancellationToken cancellationToken)
    {
        // If the kubelet has removed the exited container, describe the newer container, which fails in the same way.
        if (
            (await FindAsync(run?.LastExit?.ContainerId, cancellationToken) ?? await FindAsync(run?.ContainerId, cancellationToken))
            is not { } status
        )
        {
            return;
        }

        if (status.State == CriContainerState.Exited)
        {
            text.Append($"; its container ended with exit code {status.ExitCode}");
            text.Append(status.Reason.Length > 0 ? $" ({status.Reason}), {run!.Restarts} restarts" : $", {run!.Restarts} restarts");
        }

        var lines = ContainerLog.ReadLastLines(paths.At(status.LogPath), LogLines);
        if (lines.Count > 0)
            text.Append("; last log lines:\n").AppendJoin('\n', lines);
    }

    private async Task<CriContainerStatus?> FindAsync(string? container, CancellationToken cancellationToken) =>
        container is null ? null : await cri.TryGetContainerAsync(container, cancellationToken);
}
