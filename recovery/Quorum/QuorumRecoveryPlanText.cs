using System.Globalization;
using System.Text;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Quorum;

/// <summary>Formats the situation and the plan of <c>cpctl recover quorum</c> for the user.</summary>
internal static class QuorumRecoveryPlanText
{
    /// <summary>Says how old the node's data is, and how the backups compare with it.</summary>
    public static string Of(RecoveryDecision options, DateTimeOffset now) =>
        string.Join(
            '\n',
            [
                TerminalLine.Of($"The recovery uses this node's disk. {RecoveryOptionText.Loss(options.Chosen!, now)}"),
                .. RecoveryOptionText.Rejected(options).Select(line => TerminalLine.Of($"Not used: {line}")),
                .. QuorumRecoveryRule.PausesBackups(options)
                    ?
                    [
                        "Backups are paused until `cpctl backup resume`, so that this disk's history does not become the latest. "
                            + "To restore a newer backup instead, run `cpctl recover -f FILE`; afterwards, `cpctl restore --in-place`.",
                    ]
                    : Array.Empty<string>(),
            ]
        );

    /// <param name="weighed">The text that compares the recovery options.</param>
    public static string Of(QuorumLossAssessment situation, string dataDirectory, string weighed)
    {
        var log = situation.Log;
        var text = new StringBuilder();
        text.AppendLine(
            TerminalLine.Of(
                $"etcd has lost its quorum: "
                    + $"{situation.Present.Count} of {situation.Voters.Count} voters are present, {situation.Majority} are needed."
            )
        );
        foreach (
            var voter in situation.Voters.OrderByDescending(voter => voter.IsThisNode).ThenBy(voter => voter.Name, StringComparer.Ordinal)
        )
        {
            text.AppendLine(TerminalLine.Of($"  {voter.Name}: {About(voter, situation)}"));
        }

        foreach (var address in situation.UnknownHosts)
            text.AppendLine(TerminalLine.Of($"  {address}: accepts connections but is not in any known member list"));
        text.AppendLine();
        text.AppendLine("recover quorum would make this node's member the only one, with every entry in its log:");
        text.AppendLine(
            TerminalLine.Of(
                $"  kept      all {log.LastIndex} entries, including the "
                    + $"{log.LastIndex - Math.Min(log.LastIndex, log.RecordedCommit)} after the last one recorded as committed"
            )
        );
        text.AppendLine(
            TerminalLine.Of(
                $"  lost      writes that were acknowledged but never reached this node, because only the absent voters "
                    + $"had them{(situation.Voters.Count > 3 || situation.OtherSurvivors.Count > 0 ? " or other survivors" : "")}"
            )
        );
        text.AppendLine(
            TerminalLine.Of(
                $"  etcd      a new cluster with the next epoch; "
                    + $"the revision rises by at least {RestoredDirBuilder.Bump}, and earlier revisions count as compacted"
            )
        );
        text.AppendLine(TerminalLine.Of($"  archived  {dataDirectory}, unchanged: `cpctl archive list` shows where"));
        text.AppendLine("  others    old nodes that boot again archive their data and join again by themselves");
        text.AppendLine(
            "The API server of this node stops during the recovery. "
                + "Objects with an etcd lease, such as Events, are lost, and Kubernetes leases start again."
        );
        text.AppendLine(FailOpenWebhooksPhase.Plan);
        text.AppendLine();
        text.AppendLine(weighed);
        text.AppendLine();
        if (situation.OtherSurvivors.Count > 0)
        {
            text.AppendLine(
                "From here, only the committed entries of the other survivors are visible. "
                    + "Compare the output of `cpctl recover quorum` on each: the node whose last entry has"
            );
            text.AppendLine("the highest term, and then the highest number, has lost the least.");
        }

        var condition =
            situation.Absent.Count == 0
                ? "this is"
                : $"{string.Join(" and ", situation.Absent)} {(situation.Absent.Count == 1 ? "is" : "are")} off permanently and this is";
        text.AppendLine(TerminalLine.Of($"Nothing was changed. When {condition} what you want, run:"));
        text.Append(TerminalLine.Of($"  {QuorumRecoveryRule.Command(situation)}"));
        return text.ToString();
    }

    private static string About(VoterObservation voter, QuorumLossAssessment situation) =>
        voter.IsThisNode
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"this node; its log ends at entry {situation.Log.LastIndex} of term {situation.Log.LastTerm}, "
                    + $"{situation.Log.RecordedCommit} is recorded as committed{Revision(voter)}"
            )
        : voter.Answers
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"answers; is in term {voter.Term} and knows entry {voter.Committed} as committed{Revision(voter)}"
            )
        : voter.QueryProblem is { } why ? $"accepts connections but can't be queried: {why}"
        : "does not answer";

    private static string Revision(VoterObservation voter) =>
        voter.Revision is { } revision ? string.Create(CultureInfo.InvariantCulture, $", revision {revision}") : "";
}
