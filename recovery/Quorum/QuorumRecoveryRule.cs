using Cpctl.Api.Contract;
using Cpctl.Recovery.Planning;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// Decides whether a node may become its etcd cluster's only member. A split brain can't be merged, so it refuses while a majority could
/// respond or a survivor is known to have newer data. The user must also confirm by name that each absent voter is off. Pure.
/// </summary>
internal static class QuorumRecoveryRule
{
    /// <returns>Null if the quorum recovery may proceed.</returns>
    public static CpctlException? Objection(QuorumLossAssessment situation, QuorumRecoveryConfirmation order) =>
        NotNeeded(situation) ?? NotHere(situation) ?? (order.IsConfirmed ? NotConfirmed(situation, order.AbsentAreOff) : null);

    /// <summary>The command line that the user must run to confirm and perform the quorum recovery.</summary>
    public static string Command(QuorumLossAssessment situation) =>
        "cpctl recover quorum --yes" + (situation.Absent.Count == 0 ? "" : $" --absent-are-off {string.Join(',', situation.Absent)}");

    /// <summary>
    /// Whether the recovered cluster must pause its backups, because existing backups may hold newer data than it does. Its new backups
    /// would count as the latest, and the retention policy could then delete those existing ones.
    /// </summary>
    public static bool PausesBackups(RecoveryDecision options) =>
        options.Rejected.Any(rejection =>
            rejection.IsNewer || rejection.RecoveryOption.Backup?.Damage is not null || options.Chosen?.Time is null
        );

    /// <summary>
    /// Returns why this node's data is unusable for a recovery, or null. An unreadable database counts only if etcd is down, because
    /// reading the file of a running etcd can fail too.
    /// </summary>
    public static string? Damage(QuorumLossAssessment situation, bool isDatabaseReadable) =>
        isDatabaseReadable || situation.Voters.Any(voter => voter is { IsThisNode: true, Answers: true })
            ? null
            : "etcd does not run, and its database can't be read";

    /// <summary>
    /// Whether the etcd that an unfinished recovery or in-place restore has rebuilt has gained voters and then lost its quorum. That
    /// command was only cut off before its clean-up, and continuing it would not help.
    /// </summary>
    public static bool IsLostAgain(QuorumLossAssessment rebuilt) => rebuilt.Others.Count > 0 && NotNeeded(rebuilt) is null;

    public static CpctlException? NotNeeded(QuorumLossAssessment situation)
    {
        var there = situation.Present;
        if (situation.Serving is null && (there.Count < situation.Majority || there.Count == 0))
            return null;
        return new CpctlException(
            ExitCode.Refused,
            "the quorum is not lost",
            situation.Serving
                ?? $"{string.Join(", ", there)} are present: "
                    + $"{there.Count} voters, and {situation.Majority} of {situation.Voters.Count} are a majority{Problems(situation)}",
            "`cpctl etcd members` shows which members are missing. To replace one lost node, "
                + "join another and run `cpctl node replace OLD NEW`. Repair a node that can't be queried, or switch it off."
        );
    }

    /// <summary>Formats, for a refusal's message, the hosts that accept connections but can't be identified as etcd members.</summary>
    private static string Problems(QuorumLossAssessment situation)
    {
        var unasked = situation
            .Voters.Where(voter => !voter.IsThisNode && voter.QueryProblem is not null)
            .Select(voter => $"{voter.Name} accepts connections but can't be queried: {voter.QueryProblem}")
            .Concat(situation.UnknownHosts.Select(address => $"{address} accepts connections but is not in any known member list"));
        return string.Concat(unasked.Select(about => $"; {about}"));
    }

    private static CpctlException? NotHere(QuorumLossAssessment situation) =>
        !situation.Voters.Any(voter => voter.IsThisNode)
            ? new CpctlException(
                ExitCode.Refused,
                "this node can't recover the cluster",
                "its member is not a voter, so its data may be outdated",
                "Run the command on a node that was a voter; `cpctl etcd members` lists them."
            )
        : situation.Newer is { } newer
            ? new CpctlException(
                ExitCode.Refused,
                "another survivor has newer data",
                $"{newer.Name} is in term {newer.Term} and knows entry {newer.Committed} as committed; "
                    + $"the log here ends at entry {situation.Log.LastIndex} of term {situation.Log.LastTerm}",
                $"Run the same command on {newer.Name}. If the log there ends in a lower term than here, "
                    + $"or earlier in the same term, switch {newer.Name} off and start here."
            )
        : null;

    private static CpctlException? NotConfirmed(QuorumLossAssessment situation, IReadOnlyCollection<string> named)
    {
        var absent = situation.Absent;
        if (named.Count == 0 && absent.Count > 0)
        {
            return new CpctlException(
                ExitCode.BadInput,
                "you have not confirmed that the absent voters are off",
                $"{string.Join(", ", absent)} do not answer. "
                    + "One member cannot tell whether they are down or only unreachable; if they still run, there would be two clusters",
                $"Make sure that they are off and stay off, then run: {Command(situation)}"
            );
        }

        var wrong = named.Except(absent, StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        var missing = absent.Except(named, StringComparer.Ordinal).ToList();
        if (wrong.Count == 0 && missing.Count == 0)
            return null;
        var why =
            wrong.Count > 0
                ? $"{string.Join(", ", wrong)} answered or is not the name of a voter"
                : $"{string.Join(", ", missing)} do not answer and are not named";
        return new CpctlException(
            ExitCode.Refused,
            "--absent-are-off does not name exactly the voters that do not answer",
            why,
            $"Run the command without --yes to see the situation. Absent: {(absent.Count == 0 ? "none" : string.Join(", ", absent))}."
        );
    }
}
