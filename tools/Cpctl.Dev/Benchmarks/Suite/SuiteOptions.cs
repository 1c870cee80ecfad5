using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Suite;

/// <summary>How much a run measures. Sizes are of etcd's data, in MB.</summary>
/// <param name="Largest">Is only restored, to see whether the time grows with the size and no faster; null to leave that out.</param>
internal sealed record SuiteOptions(int Rounds, int Small, int Large, int? Largest, int WritesPerSecond)
{
    /// <summary>What clients do during rollouts.</summary>
    public LoadOptions Load => new() { EtcdWritesPerSecond = WritesPerSecond };

    /// <exception cref="InvalidOperationException">Nothing can be measured with these.</exception>
    public static SuiteOptions Of(int rounds, IEnumerable<int> sizes, int writesPerSecond)
    {
        if (rounds < 1 || writesPerSecond < 1)
            throw new InvalidOperationException("--rounds and --writes must be 1 or more.");
        return sizes.Distinct().Order().ToArray() switch
        {
            [> 0 and var small, var large] => new(rounds, small, large, null, writesPerSecond),
            [> 0 and var small, var large, var largest] => new(rounds, small, large, largest, writesPerSecond),
            _ => throw new InvalidOperationException(
                "--sizes takes two or three different sizes in MB, such as 100 1000 or 100 1000 8000."
            ),
        };
    }
}
