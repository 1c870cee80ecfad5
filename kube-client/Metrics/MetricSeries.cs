namespace Cpctl.KubeClient.Metrics;

/// <summary>The recorded values of a metric for one set of label values.</summary>
/// <param name="bounds">The number of histogram buckets; 0 for a counter or gauge.</param>
internal sealed class MetricSeries(int bounds)
{
    /// <summary>The current value, or the running sum of a counter or histogram.</summary>
    public double Sum { get; set; }

    public long Count { get; set; }

    /// <summary>For each bound, the number of values at or below it.</summary>
    public long[] Buckets { get; } = new long[bounds];
}
