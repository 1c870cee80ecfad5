using System.Diagnostics.Metrics;

namespace Cpctl.KubeClient.Metrics;

/// <summary>
/// Declares a metric. Every metric that cpctl serves is declared once this way, so that the metrics documentation, the alert rules and the
/// dashboard can be checked against the code.
/// </summary>
/// <param name="Name">The metric's name, by Prometheus' conventions: base units, and _total for counters.</param>
/// <param name="Help">One sentence.</param>
/// <param name="Labels">The label names. Each label must have few values.</param>
public sealed record MetricDefinition(string Name, MetricKind Kind, string Help, params IReadOnlyList<string> Labels)
{
    /// <summary>
    /// Registers a callback that is read on each scrape. Series that <paramref name="check"/> no longer returns disappear.
    /// </summary>
    public void Observe(Meter meter, Func<IEnumerable<Measurement<double>>> check)
    {
        if (Kind == MetricKind.Counter)
            meter.CreateObservableCounter(Name, check, unit: null, Help);
        else
            meter.CreateObservableGauge(Name, check, unit: null, Help);
    }

    /// <summary>Registers a callback for a metric without labels; it returns null if there is no value.</summary>
    public void Observe(Meter meter, Func<double?> check) =>
        Observe(meter, () => check() is { } value ? [Of(value)] : Array.Empty<Measurement<double>>());

    public Counter<double> CreateCounter(Meter meter) => meter.CreateCounter<double>(Name, unit: null, Help);

    /// <param name="bounds">The bucket bounds, ascending; +Inf is added.</param>
    public Histogram<double> CreateHistogram(Meter meter, params IReadOnlyList<double> bounds) =>
        meter.CreateHistogram(Name, unit: null, Help, tags: null, new InstrumentAdvice<double> { HistogramBucketBoundaries = bounds });

    /// <summary>Creates a measurement of this metric from a value and its label values, in the labels' declared order.</summary>
    public Measurement<double> Of(double value, params string[] labels) => new(value, Tags(labels));

    /// <exception cref="ArgumentException">The number of values differs from the number of labels.</exception>
    public KeyValuePair<string, object?>[] Tags(params string[] labels) =>
        labels.Length == Labels.Count
            ? [.. Labels.Zip(labels, (name, value) => KeyValuePair.Create(name, (object?)value))]
            : throw new ArgumentException($"{Name} has {Labels.Count} labels", nameof(labels));
}

public enum MetricKind
{
    /// <summary>A value that goes up and down, read on each scrape.</summary>
    Gauge,

    /// <summary>A value that only grows, from zero at the start of the process.</summary>
    Counter,

    /// <summary>Counts observations in cumulative buckets.</summary>
    Histogram,
}
