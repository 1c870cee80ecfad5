using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.Observing;

/// <summary>
/// Keeps a history of container exits, because the kubelet keeps only the last. The history is in memory, so a restarted agent takes longer
/// to detect a crash loop.
/// </summary>
internal sealed class ContainerExitHistory(ICri cri, NodePaths paths)
{
    /// <summary>How many exits are kept per pod. Crash loop detection needs fewer.</summary>
    private const int Kept = 10;

    private readonly Dictionary<(string Pod, long Revision), List<ContainerTermination>> _ends = [];

    /// <returns>The exits of the target's started pods, by pod name, oldest first.</returns>
    public async Task<IReadOnlyDictionary<string, IReadOnlyList<ContainerTermination>>> ObserveAsync(
        IReadOnlyList<DesiredStaticPod> started,
        IReadOnlyList<RuntimePod> runs,
        CancellationToken cancellationToken
    )
    {
        // Forget pods that are no longer started, so that a retry of a revision begins with an empty history.
        foreach (var over in _ends.Keys.Where(key => !started.Any(pod => (pod.PodName, pod.Revision) == key)).ToList())
            _ends.Remove(over);

        foreach (var pod in started)
        {
            if (runs.FirstOrDefault(run => run.PodName == pod.PodName && run.Revision == pod.Revision)?.LastExit is { } exit)
                await AddAsync((pod.PodName, pod.Revision), exit.ContainerId, cancellationToken);
        }

        return _ends.ToDictionary(
            pair => pair.Key.Pod,
            pair => (IReadOnlyList<ContainerTermination>)[.. pair.Value],
            StringComparer.Ordinal
        );
    }

    private async Task AddAsync((string Pod, long Revision) key, string container, CancellationToken cancellationToken)
    {
        var ends = _ends.TryGetValue(key, out var known) ? known : _ends[key] = [];
        if (
            ends.Exists(end => end.ContainerId == container)
            || await cri.TryGetContainerAsync(container, cancellationToken)
                is not { State: CriContainerState.Exited, FinishedAt: { } finished } status
        )
        {
            return;
        }

        ends.Add(new ContainerTermination(container, status.ExitCode, status.StartedAt ?? finished, finished) { Cause = CauseOf(status) });
        if (ends.Count > Kept)
            ends.RemoveAt(0);
    }

    private string? CauseOf(CriContainerStatus exit)
    {
        try
        {
            return ExitCauseFinder.Of(exit.Reason, exit.Message, ContainerLog.ReadLastLines(paths.At(exit.LogPath), int.MaxValue));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ExitCauseFinder.Of(exit.Reason, exit.Message, []);
        }
    }
}
