using System.Diagnostics;
using Cpctl.Api.Contract;

namespace Cpctl.Etcd.Launch;

/// <summary>
/// A joining member's first run, which only fetches the cluster's data. etcd serves when it has applied its own first request. Where the
/// leader's snapshot already contains that request, the member never sees it, and repeats it only after seven seconds. A member that starts
/// with the snapshot on its disk serves at once. See docs/decisions/catch-up-run.md.
/// </summary>
internal static class CatchUpRun
{
    /// <summary>
    /// The etcd flags appended for the catch-up run; the last occurrence of a flag wins. They hide the run from clients, so that a member
    /// about to stop is not promoted, and send its log to stderr.
    /// </summary>
    private static readonly string[] Overrides = ["--listen-client-urls=https://127.0.0.1:0", "--log-level=info", "--log-outputs=stderr"];

    /// <summary>
    /// Log messages that end the run (etcd 3.4 to 3.7, etcdserver/server.go). The first means that the snapshot is on disk and etcd starts
    /// to build the index, which the next run rebuilds anyway; the second, that the member needed no snapshot.
    /// </summary>
    private static readonly string[] LastMessages = ["restoring mvcc store", "published local member to cluster through raft"];

    /// <summary>Runs etcd until it has the data, and kills it: etcd recovers from that, and the member has no vote yet.</summary>
    /// <param name="command">etcd and its arguments.</param>
    /// <param name="log">Gets etcd's log.</param>
    /// <returns>Null when the data has arrived; etcd's exit code when it exited earlier.</returns>
    /// <exception cref="System.ComponentModel.Win32Exception">etcd can't be executed.</exception>
    public static async Task<int?> RunAsync(IReadOnlyList<string> command, TextWriter log)
    {
        using var etcd = Programs.Start(
            new ProcessStartInfo(command[0], Arguments(command)) { RedirectStandardError = true, UseShellExecute = false }
        );
        var hasData = false;
        while (!hasData && await etcd.StandardError.ReadLineAsync() is { } line)
        {
            await log.WriteLineAsync(line);
            hasData = Array.Exists(LastMessages, message => line.Contains(message, StringComparison.Ordinal));
        }

        if (hasData)
            etcd.Kill();

        await etcd.WaitForExitAsync();
        return hasData ? null : etcd.ExitCode;
    }

    /// <summary>Drops --enable-log-rotation, which etcd rejects when the log is not a file.</summary>
    private static IEnumerable<string> Arguments(IReadOnlyList<string> command) =>
        command.Skip(1).Where(argument => !argument.StartsWith("--enable-log-rotation", StringComparison.Ordinal)).Concat(Overrides);
}
