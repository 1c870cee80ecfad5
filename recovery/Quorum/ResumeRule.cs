using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Membership;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// Whether a recovery that was broken off may still go on: the others may have come back meanwhile, and a later epoch would make them
/// yield. Pure.
/// </summary>
internal static class ResumeRule
{
    private const string Remedy =
        "`cpctl recover quorum --abort` restarts what was stopped on this node, which is then a member as before.";

    /// <param name="record">What was promised when it was begun.</param>
    /// <param name="observations">What is found now at every address that is known.</param>
    /// <param name="serving">How else it is known that a cluster serves; null when it is not.</param>
    /// <returns>Null when nothing speaks against it.</returns>
    public static CpctlException? Objection(RecoveryRecord record, IReadOnlyList<EndpointObservation> observations, string? serving)
    {
        if (observations.FirstOrDefault(observation => observation.ServesQuorumReads) is { } server)
            serving = $"{new Uri(server.Url).Authority} serves reads through a majority";
        if (serving is not null)
        {
            return new CpctlException(
                ExitCode.Refused,
                "the other voters serve again",
                $"{serving}. This recovery would discard the writes that they have acknowledged since",
                Remedy
            );
        }

        // Also when it only takes connections: its certificate may be the reason why it can't be asked.
        var back = record
            .Others.Where(other =>
                record.AbsentAreOff.Contains(other.Name, StringComparer.Ordinal)
                && observations.Any(observation => observation.Connects && other.Has(observation.Url))
            )
            .Select(other => other.Name)
            .Order(StringComparer.Ordinal)
            .ToList();
        return back.Count == 0
            ? null
            : new CpctlException(
                ExitCode.Refused,
                $"{string.Join(", ", back)} {(back.Count == 1 ? "is" : "are")} up again",
                "the recovery was started on the condition that they are off",
                $"Switch them off and run the same command again, or abort the recovery. {Remedy}"
            );
    }
}
