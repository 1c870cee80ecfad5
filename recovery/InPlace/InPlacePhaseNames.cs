using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.InPlace;

/// <summary>The phases of <c>cpctl restore --in-place</c>, in order. Keep the names: journals, docs and scripts use them.</summary>
internal static class InPlacePhaseNames
{
    public const string Preflight = RecoverPhaseNames.Preflight;
    public const string Data = RecoverPhaseNames.Data;
    public const string Fence = "fence";
    public const string Swap = "swap";
    public const string Objects = "objects";
    public const string Rejoin = RestorePhaseNames.Rejoin;

    public static IReadOnlyList<string> All { get; } =
    [Preflight, Data, Fence, Swap, Objects, RecoverPhaseNames.Start, RestorePhaseNames.Admission, Rejoin, RecoverPhaseNames.Done];
}
