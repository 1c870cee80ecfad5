using Cpctl.Dev.Benchmarks.Results;

namespace Cpctl.Dev.Benchmarks.Suite;

/// <summary>A group of benchmarks that are measured together, and fail together.</summary>
internal interface IBenchmarkGroup
{
    /// <summary>The group's name, as --only accepts it.</summary>
    string Name { get; }

    IReadOnlyList<Row> Rows { get; }

    /// <summary>Adds a sample to each row for each round.</summary>
    Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken);
}
