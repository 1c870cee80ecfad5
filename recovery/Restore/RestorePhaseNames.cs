using Cpctl.Bootstrap.Install;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// The phases of <c>cpctl restore</c>, in order: those of bootstrap, and some that only a restore has. Keep the names: journals, docs and
/// scripts use them.
/// </summary>
internal static class RestorePhaseNames
{
    public const string Data = "data";
    public const string Admission = "admission";
    public const string Operator = "operator";
    public const string TakeOver = "take-over";
    public const string Rejoin = "rejoin";

    private static readonly string[] Before =
    [
        PhaseNames.Preflight,
        Data,
        PhaseNames.Certificates,
        PhaseNames.Kubelet,
        PhaseNames.Etcd,
        PhaseNames.ApiServer,
        Admission,
        PhaseNames.Objects,
        Operator,
        PhaseNames.Agent,
        PhaseNames.Revision,
        PhaseNames.HandOver,
    ];

    /// <param name="takesOver">Whether the restore takes over a running cluster.</param>
    public static IReadOnlyList<string> Of(bool takesOver) =>
        takesOver ? [.. Before, TakeOver, Rejoin, PhaseNames.Done] : [.. Before, PhaseNames.Done];
}
