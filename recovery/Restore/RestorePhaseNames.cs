using Cpctl.Bootstrap.Install;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// The phases of <c>cpctl restore</c>, in order: those of bootstrap, and some that only a restore has. Keep the names: journals, docs and
/// scripts use them.
/// </summary>
internal static class RestorePhaseNames
{
    public const string Data = "data";
    public const string Subnets = "subnets";
    public const string Admission = "admission";
    public const string Operator = "operator";
    public const string TakeOver = "take-over";
    public const string Rejoin = "rejoin";

    private static readonly string[] All =
    [
        PhaseNames.Preflight,
        Data,
        PhaseNames.Certificates,
        PhaseNames.Kubelet,
        PhaseNames.Etcd,
        Subnets,
        PhaseNames.ApiServer,
        Admission,
        PhaseNames.Objects,
        Operator,
        PhaseNames.Agent,
        PhaseNames.Revision,
        PhaseNames.HandOver,
        TakeOver,
        Rejoin,
        PhaseNames.Done,
    ];

    /// <param name="takesOver">Whether the restore takes over a running cluster.</param>
    public static IReadOnlyList<string> Of(bool takesOver) =>
        takesOver ? All : [.. All.Except([Subnets, TakeOver, Rejoin], StringComparer.Ordinal)];
}
