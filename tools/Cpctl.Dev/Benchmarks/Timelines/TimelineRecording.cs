using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Timelines;

/// <summary>Records the nodes' processes and the phases in cpctl's journals on one timeline. All nodes share the host's clock.</summary>
internal static class TimelineRecording
{
    public static async Task<(T Result, Timeline Timeline)> OfAsync<T>(
        IReadOnlyList<Node> nodes,
        Func<Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        var watches = await Task.WhenAll(nodes.Select(node => ProcessWatch.StartAsync(node, cancellationToken)));
        try
        {
            var origin = TimeProvider.System.GetUtcNow();
            var result = await work();
            var seconds = (TimeProvider.System.GetUtcNow() - origin).TotalSeconds;
            var watched = await Task.WhenAll(watches.Select(watch => watch.StopAsync(origin, seconds)));
            var bars = new List<Bar>();
            foreach (var (node, processes) in nodes.Zip(watched))
                bars.AddRange([.. await PhasesAsync(node, origin, cancellationToken), .. processes.Bars]);
            var cpu = watched.SelectMany(one => one.CpuSeconds).GroupBy(time => time.Key, time => time.Value);
            return (result, new Timeline(seconds, bars, cpu.ToDictionary(own => own.Key, own => own.Sum())));
        }
        finally
        {
            foreach (var watch in watches)
                await watch.DisposeAsync();
        }
    }

    /// <summary>Reads the phases from the node's bootstrap or join journal. A node that kubeadm installed has neither.</summary>
    private static async Task<IEnumerable<Bar>> PhasesAsync(Node node, DateTimeOffset origin, CancellationToken cancellationToken)
    {
        var journals = await node.ExecAsync(
            ["cat", PhaseTimeline.BootstrapJournal, PhaseTimeline.JoinJournal],
            cancellationToken: cancellationToken
        );
        return PhaseTimeline
            .Parse(journals.Output, origin)
            .Where(phase => phase.At >= TimeSpan.Zero)
            .OrderBy(phase => phase.At)
            .Select(phase => new Bar(node.Name, phase.Phase, phase.At.TotalSeconds, (phase.At + phase.Took).TotalSeconds));
    }
}
