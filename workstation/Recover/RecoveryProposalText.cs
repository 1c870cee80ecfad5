using Cpctl.Recovery.Planning;
using Cpctl.Recovery.Restore.Present;
using Cpctl.Workstation.Hosts;

namespace Cpctl.Workstation.Recover;

/// <summary>Formats what <c>cpctl recover -f</c> has found, and what it would do. Pure.</summary>
internal static class RecoveryProposalText
{
    /// <summary>Returns the steps of a quorum recovery or a restore.</summary>
    /// <param name="hosts">The hosts that answer.</param>
    /// <param name="silent">The hosts that do not answer and may have etcd's data.</param>
    public static List<string> Steps(
        RecoveryDecision decision,
        IReadOnlyList<RemoteHost> hosts,
        IEnumerable<RemoteHost> silent,
        DateTimeOffset now
    )
    {
        var (option, steps) = (decision.Chosen!, new List<string>());
        if (decision.Stopped.Count > 0)
        {
            steps.Add(
                $"Reset {string.Join(", ", decision.Stopped)}: stop etcd and all pods there and archive the data, "
                    + "so that only one cluster serves."
            );
        }

        if (option.Disk is { } disk)
        {
            var isNewest = decision.Rejected.All(other => !other.IsNewer && other.RecoveryOption.Time - option.Time is not null);
            steps.Add($"Recover etcd's quorum on {option.Host}{(isNewest ? ", which has the newest data" : "")}.");
            steps.Add(RecoveryOptionText.Loss(option, now));
            if (string.Join(',', disk.Absent.Except(decision.Stopped)) is { Length: > 0 } absent)
                steps.Add($"The old members {absent} must be wiped or off, and stay off. Otherwise two clusters serve.");
            steps.Add("Remove the lost control-plane nodes that are wiped or not in the file.");
        }
        else
        {
            steps.Add($"Restore {option.Backup!.Location}{(option.Backup.At is { } at ? $" at {at}" : "")} on {option.Host}.");
            steps.Add(RecoveryOptionText.Loss(option, now));
            steps.Add(RestoredAccessWarning.Unknown);
            steps.Add("Old control-plane nodes that are not in the file must be off, and stay off.");
            steps.AddRange((option.Backup.Warnings ?? []).Select(warning => $"The {warning}."));
            if (Names(silent) is { Length: > 0 } off)
                steps.Add($"{off} must stay off. If one can be switched on instead, less may be lost.");
        }

        steps.AddRange(Joining(hosts.Where(host => host.Name != option.Host && (!host.IsNode || decision.Stopped.Contains(host.Name)))));
        if (hosts.Any(host => host is { IsNode: true, IsControlPlane: false }))
        {
            var others = option.Backup is null ? "" : " or whose CA it lacks";
            steps.Add($"Reset the workers that the recovered data does not have{others}, and join them again.");
        }

        return steps;
    }

    public static string[] Joining(IEnumerable<RemoteHost> hosts) =>
        Names(hosts) is { Length: > 0 } names ? [$"Install and join {names}."] : [];

    /// <param name="disk">The etcd data found on the host's disk; null if the host was not examined.</param>
    public static string StateOf(RemoteHost host, SurvivingMember? disk) =>
        host switch
        {
            { Failure: { } failure } => failure.What,
            { Facts.IsResetting: true } => "partly reset",
            { IsNode: true, IsControlPlane: true } => disk switch
            {
                null => "control-plane node",
                { Damage: { } damage } => $"control-plane node; {damage}",
                { IsResumed: true } => "control-plane node; an unfinished recovery",
                _ => $"control-plane node; etcd's log ends at entry {disk.Index} of term {disk.Term}, epoch {disk.Epoch}",
            },
            { IsNode: true } => "worker",
            { Facts.IsBare: true } => "bare",
            _ => "partly installed",
        };

    private static string Names(IEnumerable<RemoteHost> hosts) => string.Join(", ", hosts.Select(host => host.Name ?? host.Label));
}
