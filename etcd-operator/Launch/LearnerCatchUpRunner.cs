using System.Diagnostics;
using Cpctl.Api.Contract;

namespace Cpctl.Etcd.Launch;

/// <summary>
/// Runs a joining etcd member once only to fetch the cluster's data, because a member that starts with the snapshot on its disk serves at
/// once. Otherwise the join can stall: etcd serves only after it has applied its own first raft request. If the leader's snapshot already
/// contains that request, the member never sees it, and repeats it only after seven seconds. See docs/decisions/catch-up-run.md.
/// </summary>
internal static class LearnerCatchUpRunner
{
    /// <summary>
    /// The flags appended to etcd's command for the run that only fetches data; the last occurrence of a flag wins. They send the log to
    /// stderr, and hide the member from clients, so that the operator does not promote it just before this run is killed.
    /// </summary>
    private static readonly string[] Overrides = ["--listen-client-urls=https://127.0.0.1:0", "--log-level=info", "--log-outputs=stderr"];

    /// <summary>
    /// The etcd log messages that show that a joining member has the cluster's data (etcd 3.4 to 3.7, etcdserver/server.go). The first
    /// means that the snapshot is on disk and etcd starts to build the index, which the next run rebuilds anyway; the second, that the
    /// member needed no snapshot.
    /// </summary>
    private static readonly string[] LastMessages = ["restoring mvcc store", "published local member to cluster through raft"];

    /// <summary>
    /// How long a joining etcd's first run may go without receiving data. It is shorter than the time after which the operator removes a
    /// silent learner, so that the normal start that follows still has time to answer.
    /// </summary>
    private static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The overall time limit of a joining etcd's first run. A limit on idle time is not enough, because a member with a busy
    /// leader never stops receiving data.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    /// <summary>
    /// Runs a joining etcd until it has the cluster's data or a time limit passes, and then kills it. The kill is safe: etcd recovers from
    /// it, and the member has no vote yet.
    /// </summary>
    /// <param name="command">etcd and its arguments.</param>
    /// <param name="receivedBytes">Returns the size of the data that has arrived.</param>
    /// <param name="log">Gets etcd's log.</param>
    /// <returns>Null when etcd is to start again; etcd's exit code when it exited by itself.</returns>
    /// <exception cref="System.ComponentModel.Win32Exception">etcd can't be executed.</exception>
    public static async Task<int?> RunAsync(IReadOnlyList<string> command, Func<long> receivedBytes, TextWriter log, TimeProvider time)
    {
        using var etcd = ExternalPrograms.Start(
            new ProcessStartInfo(command[0], Arguments(command)) { RedirectStandardError = true, UseShellExecute = false }
        );
        using var ended = new CancellationTokenSource();
        var stalled = WaitForLimitAsync(receivedBytes, time, ended.Token);
        var hasData = CopyLogAsync(etcd.StandardError, log);
        var isOverdue = await Task.WhenAny(hasData, stalled) == stalled;
        await ended.CancelAsync();
        var startsAgain = isOverdue || await hasData;
        if (startsAgain)
            etcd.Kill();

        await etcd.WaitForExitAsync(CancellationToken.None);
        await hasData;
        if (!startsAgain)
            return etcd.ExitCode;

        await log.WriteLineAsync(
            isOverdue
                ? "cpctl etcd-launch: the first run did not finish in time; starting etcd again to join in the ordinary way"
                : "cpctl etcd-launch: the member has the cluster's data; starting etcd again to serve it"
        );
        return null;
    }

    /// <returns>True as soon as a line shows that the data has arrived; false when the log ends before.</returns>
    private static async Task<bool> CopyLogAsync(StreamReader etcd, TextWriter log)
    {
        while (await etcd.ReadLineAsync() is { } line)
        {
            await log.WriteLineAsync(line);
            if (Array.Exists(LastMessages, message => line.Contains(message, StringComparison.Ordinal)))
                return true;
        }

        return false;
    }

    private static async Task WaitForLimitAsync(Func<long> receivedBytes, TimeProvider time, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        long before;
        do
        {
            before = receivedBytes();
            await Task.Delay(StallLimit, time, cancellationToken);
        } while (receivedBytes() != before && time.GetElapsedTime(started) < Limit);
    }

    /// <summary>Returns etcd's arguments without --enable-log-rotation, which etcd rejects when the log is not a file.</summary>
    private static IEnumerable<string> Arguments(IReadOnlyList<string> command) =>
        command.Skip(1).Where(argument => !argument.StartsWith("--enable-log-rotation", StringComparison.Ordinal)).Concat(Overrides);
}
