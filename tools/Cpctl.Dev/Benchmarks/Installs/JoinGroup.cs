using System.Diagnostics;
using System.Globalization;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.Dev.Benchmarks.Timelines;
using Cpctl.DevCluster.Installation;

namespace Cpctl.Dev.Benchmarks.Installs;

/// <summary>Times the join of a single second node. Two nodes that join together would wait for each other.</summary>
internal sealed class JoinGroup(SuiteOptions options) : IBenchmarkGroup
{
    /// <summary>
    /// Kills the node's API server and prints the seconds that its replacement takes from process start to ready. The start during the join
    /// is not a fair baseline, because it includes waiting for etcd.
    /// </summary>
    private const string ApiServerStart = """
        old=$(pgrep -n -x kube-apiserver) && kill -KILL "$old" || exit 1
        while [ $SECONDS -lt 120 ]; do
          sleep 0.1
          new=$(pgrep -n -x kube-apiserver) && [ "$new" != "$old" ] || continue
          port=$(grep -zoP -- '--secure-port=\K\d+' "/proc/$new/cmdline" | tr -d '\0')
          curl -fsk -m 2 -o /dev/null "https://127.0.0.1:$port/readyz" || continue
          exec awk 'NR == 1 { now = $1 } NR == 2 { print now - $22 / 100 }' /proc/uptime "/proc/$new/stat"
        done
        echo "The API server is not ready two minutes after it was killed." >&2
        exit 1
        """;

    private static readonly Row Join = new("join", "a node that joins", Unit.Seconds, null, "its API server's start");

    public string Name => "join";

    public IReadOnlyList<Row> Rows => [Join];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var installer = new Installer(shared.Cluster, shared.Toolchain, shared.Progress);
        for (var round = 0; round < options.Rounds; round++)
        {
            var first = (await shared.InstalledAsync(1, cancellationToken))[0];
            shared.Forget();
            var second = await shared.Cluster.AddNodeAsync("cp2", shared.Toolchain, cancellationToken: cancellationToken);
            var (took, timeline) = await TimelineRecording.OfAsync([first, second], JoinAsync, cancellationToken);
            var start = await shared.Progress.StepAsync("starting its API server again", () =>
                second.ShellAsync(ApiServerStart, cancellationToken)
            );
            measured.Add(Join, took.TotalSeconds, double.Parse(start, CultureInfo.InvariantCulture));
            measured.Add(Join, timeline);

            async Task<TimeSpan> JoinAsync()
            {
                var watch = Stopwatch.StartNew();
                await installer.JoinAsync(first, [second], cancellationToken: cancellationToken);
                return watch.Elapsed;
            }
        }
    }
}
