using System.Globalization;
using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks kubeadm's minimum of cores and memory. A smaller machine runs a control plane slowly, and etcd misses heartbeats.
/// </summary>
internal static class MachineSizeCheck
{
    private const int MinimumCores = 2;
    private const long MinimumMegabytes = 1700;

    public static PreflightCheck Definition { get; } =
        new("machine-size", Severity.Warning, "a control-plane node has 2 cores and 1700 MB of memory", Run)
        {
            AppliesTo = subject => !subject.IsWorker,
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var cores = HostFileReader.Fields(subject.Paths.At("proc/cpuinfo")).Count(words => words[0] == "processor");
        var memory = HostFileReader.Fields(subject.Paths.At("proc/meminfo")).FirstOrDefault(words => words is ["MemTotal:", _, ..]);
        var kibibytes =
            memory is not null && long.TryParse(memory[1], NumberStyles.None, CultureInfo.InvariantCulture, out var total)
                ? total
                : (long?)null;
        return Decide(cores, kibibytes * 1024 / 1_000_000);
    }

    /// <param name="cores">0 when unknown.</param>
    /// <param name="megabytes">Null when unknown.</param>
    internal static IReadOnlyList<Finding> Decide(int cores, long? megabytes)
    {
        var little = new List<string>();
        if (cores is > 0 and < MinimumCores)
            little.Add("one core");
        if (megabytes < MinimumMegabytes)
            little.Add($"{megabytes} MB of memory");
        return little.Count == 0
            ? []
            :
            [
                Finding.Warning(
                    $"this machine has only {string.Join(" and ", little)}",
                    $"Give a control-plane node {MinimumCores} cores and {MinimumMegabytes} MB."
                ),
            ];
    }
}
