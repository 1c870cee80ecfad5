using System.Threading.Channels;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Metrics;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Queues events so that callers never block on the API or fail because of it. Events from an API outage are written afterwards with their
/// original time, and a repeated event only increments its count.
/// </summary>
public sealed class EventQueue(EventRecorder recorder, TimeProvider time) : IController
{
    /// <summary>The maximum number of queued events; more than a rollout produces while an API server is replaced.</summary>
    internal const int Capacity = 100;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastRetry = TimeSpan.FromSeconds(15);

    /// <summary>The age at which a queued event is dropped. The API server itself expires events after an hour.</summary>
    private static readonly TimeSpan Stale = TimeSpan.FromMinutes(30);

    private readonly EventAggregationPolicy _folding = new(time);
    private readonly Lock _gate = new();
    private readonly List<PendingEvent> _pending = [];

    // Signals that events are pending. It holds at most one signal.
    private readonly Channel<bool> _some = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    public string Name => "events";

    /// <summary>Queues an event and returns at once.</summary>
    /// <param name="about">The involved object.</param>
    /// <param name="reason">One word in CamelCase.</param>
    /// <param name="message">A sentence.</param>
    public void Enqueue(IKubeObject about, EventSeverity severity, string reason, string message)
    {
        lock (_gate)
        {
            var progress = new PendingEvent(about, severity, reason, message, time.GetUtcNow())
            {
                IsFolded = _folding.ShouldFold($"{about.Kind}/{about.Metadata.Name}/{reason}", message),
            };
            var same = _pending.FindIndex(other => other.Key == progress.Key);
            if (same >= 0)
            {
                _pending[same] = _pending[same] with { Message = message, Last = progress.First, Count = _pending[same].Count + 1 };
                return;
            }

            if (_pending.Count == Capacity)
                Drop(_pending[0]);

            _pending.Add(progress);
        }

        _some.Writer.TryWrite(true);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var retry = FirstRetry;
        while (true)
        {
            if (Next() is not { } progress)
            {
                await _some.Reader.ReadAsync(cancellationToken);
            }
            else if (await recorder.TryWriteAsync(progress, cancellationToken))
            {
                Written(progress);
                retry = FirstRetry;
            }
            else
            {
                await Task.Delay(retry, time, cancellationToken);
                retry = TimeSpan.FromTicks(Math.Min(LastRetry.Ticks, retry.Ticks * 2));
            }
        }
    }

    private PendingEvent? Next()
    {
        lock (_gate)
        {
            while (_pending.Count > 0 && time.GetUtcNow() - _pending[0].Last > Stale)
                Drop(_pending[0]);

            return _pending.Count == 0 ? null : _pending[0];
        }
    }

    private void Written(PendingEvent progress)
    {
        ControllerRuntimeMetrics.EventWritten();
        lock (_gate)
        {
            var index = _pending.FindIndex(other => other.Key == progress.Key);
            if (index < 0)
                return;

            // Check whether the event recurred while it was being written, so that those repeats are not lost.
            if (_pending[index].Count > progress.Count)
                _pending[index] = _pending[index] with { Count = _pending[index].Count - progress.Count };
            else
                _pending.RemoveAt(index);
        }
    }

    private void Drop(PendingEvent progress)
    {
        _pending.Remove(progress);
        ControllerRuntimeMetrics.EventDropped();
    }
}
