using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Observation;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// Decides whether an interrupted quorum recovery may resume. The other etcd members may have come back meanwhile, and finishing the
/// recovery would discard the writes that they have accepted. Pure.
/// </summary>
internal static class QuorumRecoveryResumeRule
{
    private const string Remedy =
        "`cpctl recover quorum --abort` restarts what was stopped on this node, which is then a member as before.";

    /// <param name="record">What the user confirmed when the recovery started.</param>
    /// <param name="observations">The current state of every known address.</param>
    /// <param name="serving">Other evidence that a cluster serves; null if there is none.</param>
    /// <returns>Null if the recovery may resume.</returns>
    public static CpctlException? Objection(SavedRecoverySettings record, IReadOnlyList<EndpointObservation> observations, string? serving)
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

        // A node that was declared off counts as back as soon as it accepts connections: queries may fail only due to a bad certificate.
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
