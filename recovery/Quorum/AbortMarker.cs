using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// A marker file that records that a recovery or in-place restore is being aborted. It is written before anything is undone, and forbids
/// resuming: the old etcd member may be serving again, and resuming could replace its data with a stale copy, or with nothing.
/// </summary>
internal static class AbortMarker
{
    /// <param name="phase">The phase name for the journal.</param>
    public static void Write(RecoveryContext recovery, string phase)
    {
        if (File.Exists(recovery.Files.GivenUp))
            return;
        recovery.Journal.Append(phase, null, PhaseJournalState.Started);
        AtomicFile.Write(recovery.Files.GivenUp, "", FileModes.Secret);
    }

    /// <param name="what">The operation's name in messages, such as "the recovery".</param>
    /// <param name="abort">The command that aborts it.</param>
    /// <returns>Null if no abort has started.</returns>
    public static CpctlException? Objection(RecoveryFiles files, string what, string abort) =>
        File.Exists(files.GivenUp)
            ? new CpctlException(
                ExitCode.Refused,
                $"{what} is being aborted",
                "the abort was started on this node and is not finished",
                $"Finish the abort with `{abort}`, then start again."
            )
            : null;
}
