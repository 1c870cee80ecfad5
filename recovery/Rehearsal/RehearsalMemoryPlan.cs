using System.Globalization;
using Cpctl.Api.Contract;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>How much of a node's memory an upgrade rehearsal gives to its two copies of the control plane.</summary>
/// <param name="BytesPerCopy">The sum of the memory limits of one copy's pods.</param>
/// <param name="IsConcurrent">Whether both copies run at once, instead of in turn.</param>
internal sealed record RehearsalMemoryPlan(long BytesPerCopy, bool IsConcurrent)
{
    private const long Reserve = 256L << 20;

    /// <param name="data">The bytes that are in use in etcd's database.</param>
    /// <param name="meminfo">The lines of the node's /proc/meminfo.</param>
    /// <exception cref="CpctlException">Exit code 3: the node has no room for one copy.</exception>
    public static RehearsalMemoryPlan Plan(long data, IEnumerable<string> meminfo)
    {
        var available = meminfo
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Sum(words => words is ["MemAvailable:", var kibibytes, ..] ? long.Parse(kibibytes, CultureInfo.InvariantCulture) << 10 : 0);

        // The API server and the controller manager both cache the objects, which are several times larger once they are decoded.
        var (needed, usable) = ((768L << 20) + (16 * data), available - Reserve);
        if (usable < needed)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "there is not enough memory for a rehearsal on this node",
                $"{available >> 20} MiB are available, and {(needed + Reserve) >> 20} MiB are needed",
                "Free memory, or use another control-plane node."
            );
        }

        var isConcurrent = usable >= 3 * needed;
        return new(Math.Min(isConcurrent ? usable / 2 : usable, 4 * needed), isConcurrent);
    }
}
