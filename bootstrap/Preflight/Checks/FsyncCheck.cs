using System.Globalization;
using Cpctl.Api.Contract.Checks;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Warns when fsync is slow on etcd's disk, because etcd waits for it on every write. etcd's authors recommend less than 10 ms; at much
/// higher latencies, etcd's leader elections fail.
/// </summary>
public static class FsyncCheck
{
    public static readonly TimeSpan Advised = TimeSpan.FromMilliseconds(10);

    public static PreflightCheck Definition { get; } =
        new("disk-latency", Severity.Warning, "an fsync under `/var/lib/etcd` takes less than 10 ms", Run)
        {
            AppliesTo = subject => !subject.IsWorker,
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        if (!machine.Host.IsRoot)
            return [];
        var latency = machine.Host.MeasureFsync(subject.Paths.EtcdDataDirectory);
        return latency <= Advised
            ? []
            :
            [
                Finding.Warning(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"the disk under {subject.Paths.EtcdDataDirectory} needs {latency.TotalMilliseconds:0.#} ms for an fsync; "
                            + $"etcd recommends less than {Advised.TotalMilliseconds:0} ms"
                    ),
                    "Put /var/lib/etcd on a local SSD, or raise spec.etcd.heartbeatInterval and electionTimeout."
                ),
            ];
    }
}
