namespace Cpctl.Recovery.Quorum;

/// <param name="DryRun">Only reports, even with --yes.</param>
/// <param name="Abort">Aborts an unfinished recovery.</param>
public sealed record QuorumRecoveryArguments(bool Yes, IReadOnlyList<string> AbsentAreOff, bool DryRun, bool Abort)
{
    public QuorumRecoveryConfirmation Order =>
        new(
            Yes,
            [
                .. AbsentAreOff
                    .SelectMany(names => names.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
                    .Distinct(StringComparer.Ordinal),
            ]
        );
}

/// <summary>The user's confirmation of a quorum recovery, with the nodes that they declare to be off.</summary>
/// <param name="IsConfirmed">True to recover, false to only report.</param>
/// <param name="AbsentAreOff">The nodes that the user declares permanently off.</param>
public sealed record QuorumRecoveryConfirmation(bool IsConfirmed, IReadOnlyCollection<string> AbsentAreOff);
