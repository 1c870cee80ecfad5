using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.Dev.Benchmarks.Continuous;
using Cpctl.Dev.Benchmarks.Endpoints;
using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.Dev.Benchmarks.Pods;
using Cpctl.Dev.Benchmarks.Reconciles;
using Cpctl.Dev.Benchmarks.Restores;
using Cpctl.Dev.Benchmarks.Rollouts;
using Cpctl.Dev.Benchmarks.Status;

namespace Cpctl.Dev.Benchmarks.Suite;

/// <summary>The groups of `tools/dev bench all`.</summary>
internal static class BenchmarkGroups
{
    /// <summary>
    /// Returns all groups in run order. Neighbours share a cluster, and a group that makes it unusable comes last among them.
    /// </summary>
    public static IReadOnlyList<IBenchmarkGroup> All(SuiteOptions options) =>
        [
            InstallGroup.OneNode(options),
            new StatusGroup(options),
            OneNodeChangeGroup.Setting(options),
            new JoinGroup(options),
            new ApplyGroup(options),
            new PodNetworkGroup(options),
            new FailoverGroup(options),
            InstallGroup.ThreeNodes(options),
            new IdleGroup(options),
            new RolloutGroup(options),
            OneNodeChangeGroup.Upgrade(options),
            OneNodeChangeGroup.Defragmentation(options),
            new PastGroup(options),
            new WriterLatencyGroup(options),
            new WriterIdleGroup(options),
            new BackupGroup(options),
            new FoldGroup(options),
            new RestoreGroup(options),
        ];

    /// <param name="names">Names of groups, or their first words; none for all.</param>
    /// <exception cref="InvalidOperationException">One of them names no group.</exception>
    public static IReadOnlyList<IBenchmarkGroup> Chosen(IReadOnlyList<IBenchmarkGroup> groups, IReadOnlyList<string> names)
    {
        if (names.FirstOrDefault(name => !groups.Any(group => IsNamed(group, name))) is { } unknown)
        {
            throw new InvalidOperationException(
                $"There is no group {unknown}. Groups: {string.Join(", ", groups.Select(group => group.Name))}."
            );
        }
        return [.. groups.Where(group => names.Count == 0 || names.Any(name => IsNamed(group, name)))];
    }

    private static bool IsNamed(IBenchmarkGroup group, string name) => group.Name == name || group.Name.Split('-')[0] == name;
}
