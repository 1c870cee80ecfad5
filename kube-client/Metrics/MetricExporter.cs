using System.Diagnostics.Metrics;

namespace Cpctl.KubeClient.Metrics;

/// <summary>
/// Collects the measurements of some meters and writes them in Prometheus' text format. It uses .NET's built-in meters, which cost nothing
/// without a listener; a Prometheus client library would add a web server's dependencies for the same output.
/// </summary>
public sealed class MetricExporter : IDisposable
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly Lock _gate = new();
    private readonly MeterListener _listener = new();
    private readonly Dictionary<Instrument, MetricFamily> _families = [];

    /// <param name="meters">The meters to export, including instruments that are created later.</param>
    public MetricExporter(params IReadOnlyList<Meter> meters)
    {
        _listener.InstrumentPublished = (instrument, self) =>
        {
            if (meters.Contains(instrument.Meter))
            {
                Add(instrument);
                self.EnableMeasurementEvents(instrument);
            }
        };
        _listener.MeasurementsCompleted = (instrument, _) => Remove(instrument);
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Record(instrument, value, tags));
        _listener.Start();
    }

    /// <summary>Renders the current values. An instrument whose callback fails is omitted, and a comment in the output says so.</summary>
    public string Write()
    {
        lock (_gate)
        {
            foreach (var family in _families.Values.Where(family => family.IsObserved))
                family.Clear();

            string? problem = null;
            try
            {
                _listener.RecordObservableInstruments();
            }
            catch (AggregateException e)
            {
                problem = e.InnerException?.Message;
            }

            return PrometheusTextFormatter.Of(_families.Values, problem);
        }
    }

    public void Dispose() => _listener.Dispose();

    private void Add(Instrument instrument)
    {
        lock (_gate)
            _families[instrument] = new MetricFamily(instrument);
    }

    private void Remove(Instrument instrument)
    {
        lock (_gate)
            _families.Remove(instrument);
    }

    private void Record(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        lock (_gate)
        {
            if (_families.TryGetValue(instrument, out var family))
                family.Record(PrometheusTextFormatter.Labels(tags), value);
        }
    }
}
