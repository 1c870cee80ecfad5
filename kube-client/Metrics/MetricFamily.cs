using System.Diagnostics.Metrics;

namespace Cpctl.KubeClient.Metrics;

/// <summary>All series of one metric, one for each set of label values.</summary>
internal sealed class MetricFamily
{
    private readonly SortedDictionary<string, MetricSeries> _series = new(StringComparer.Ordinal);

    public MetricFamily(Instrument instrument)
    {
        Name = instrument.Name;
        Help = instrument.Description ?? "";
        IsObserved = instrument.IsObservable;
        Bounds = (instrument as Histogram<double>)?.Advice?.HistogramBucketBoundaries ?? [];
        Kind = instrument switch
        {
            Histogram<double> => MetricKind.Histogram,
            Counter<double> or ObservableCounter<double> => MetricKind.Counter,
            _ => MetricKind.Gauge,
        };
    }

    public string Name { get; }

    public string Help { get; }

    public MetricKind Kind { get; }

    /// <summary>Whether the metric's values come from a callback on each scrape.</summary>
    public bool IsObserved { get; }

    public IReadOnlyList<double> Bounds { get; }

    /// <summary>The metric's series, ordered by their labels.</summary>
    public IEnumerable<KeyValuePair<string, MetricSeries>> Series => _series;

    public void Clear() => _series.Clear();

    /// <param name="labels">As <see cref="PrometheusTextFormatter.Labels"/> writes them.</param>
    /// <param name="value">The current value if the metric comes from a callback; otherwise the amount to add.</param>
    public void Record(string labels, double value)
    {
        if (!_series.TryGetValue(labels, out var one))
            _series[labels] = one = new MetricSeries(Bounds.Count);

        one.Sum = IsObserved ? value : one.Sum + value;
        one.Count++;
        for (var i = 0; i < Bounds.Count; i++)
        {
            if (value <= Bounds[i])
                one.Buckets[i]++;
        }
    }
}
