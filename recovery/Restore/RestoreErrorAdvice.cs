using Cpctl.Api.Contract;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// Rewrites the advice in errors that a restore shares with bootstrap. That advice is to edit the spec, but a restore's spec is inside the
/// backup and can only be changed with --patch.
/// </summary>
internal static class RestoreErrorAdvice
{
    /// <summary>
    /// Whether the error advises a change of the spec. Also searches its Why text, where preflight errors put their advice.
    /// </summary>
    public static bool NamesSpec(CpctlException error) =>
        Mentions(error.Remedy) || (error.Code != ExitCode.BadInput && Mentions(error.Why));

    /// <param name="error">An error from a step shared with bootstrap. The result adds advice on using --patch.</param>
    /// <param name="isBegun">Whether the restore has already begun, so that its settings can't change any more.</param>
    public static CpctlException WithPatch(CpctlException error, bool isBegun) =>
        new(
            error.Code,
            error.What,
            error.Why,
            $"{error.Remedy} The spec is inside the backup. To change it, {(isBegun ? "run `cpctl reset`, then " : "")}"
                + "write the fields into a file under spec (null removes one), and restore with --patch FILE.",
            error
        );

    private static bool Mentions(string text) => text.Contains("spec.", StringComparison.Ordinal);
}
