using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Suite;

/// <summary>How much a run measures. Sizes are of etcd's data, in MB.</summary>
/// <param name="Largest">An optional third size to check that the times of backup and restore grow linearly.</param>
/// <param name="Load">What clients do during rollouts.</param>
internal sealed record SuiteOptions(int Rounds, int Small, int Large, int? Largest, LoadOptions Load)
{
    /// <exception cref="InvalidOperationException">An option is out of range.</exception>
    public static SuiteOptions Of(int rounds, IEnumerable<int> sizes, int writesPerSecond, int requestsPerSecond)
    {
        if (rounds < 1 || writesPerSecond < 1 || requestsPerSecond < 1)
            throw new InvalidOperationException("--rounds, --writes and --requests must be 1 or more.");
        var load = new LoadOptions { EtcdWritesPerSecond = writesPerSecond, ApiRequestsPerSecond = requestsPerSecond };
        return sizes.Distinct().Order().ToArray() switch
        {
            [> 0 and var small, var large] => new(rounds, small, large, null, load),
            [> 0 and var small, var large, var largest] => new(rounds, small, large, largest, load),
            _ => throw new InvalidOperationException(
                "--sizes takes two or three different sizes in MB, such as 100 1000 or 100 1000 8000."
            ),
        };
    }
}
