using System.Diagnostics.Metrics;
using Cpctl.Bootstrap;
using Cpctl.Cli.Monitoring;
using Cpctl.KubeClient.Metrics;
using Cpctl.Recovery.Status;

namespace Cpctl.Cli.Operator;

/// <summary>The metrics that an operator serves at /metrics.</summary>
internal sealed class OperatorMetrics : IDisposable
{
    private static readonly MetricDefinition Leader = new(
        "cpctl_operator_leader",
        MetricKind.Gauge,
        "1 in the one operator that runs the controllers."
    );

    private readonly Meter _process;
    private readonly MetricExporter _exporter;

    public OperatorMetrics(Func<bool> leads, TimeProvider time)
    {
        Leads = leads;
        _process = ProcessMetrics.Of(BuildInfo.Version, time);
        _exporter = new MetricExporter(Meter, ControllerRuntimeMetrics.Meter, _process);
        Leader.Observe(Meter, () => leads() ? 1 : 0);
    }

    /// <summary>All metrics of the operator, for the generated reference page.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } = [Leader, .. MetricCatalog.Operator, .. BackupMetrics.All];

    /// <summary>The meter on which the controllers record their metrics.</summary>
    public Meter Meter { get; } = new("Cpctl.Operator");

    /// <summary>Whether this operator instance holds the leader Lease, and so runs the controllers.</summary>
    public Func<bool> Leads { get; }

    public string Write() => _exporter.Write();

    public void Dispose()
    {
        _exporter.Dispose();
        _process.Dispose();
        Meter.Dispose();
    }
}
