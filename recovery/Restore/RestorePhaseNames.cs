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
        BootstrapPhaseNames.Preflight,
        Data,
        BootstrapPhaseNames.Certificates,
        BootstrapPhaseNames.Kubelet,
        BootstrapPhaseNames.Etcd,
        BootstrapPhaseNames.ApiServer,
        Admission,
        BootstrapPhaseNames.Objects,
        Operator,
        BootstrapPhaseNames.Agent,
        BootstrapPhaseNames.Revision,
        BootstrapPhaseNames.HandOver,
    ];

    /// <param name="takesOver">Whether the restore takes over a running cluster.</param>
    public static IReadOnlyList<string> Of(bool takesOver) =>
        takesOver ? [.. Before, TakeOver, Rejoin, BootstrapPhaseNames.Done] : [.. Before, BootstrapPhaseNames.Done];
}
