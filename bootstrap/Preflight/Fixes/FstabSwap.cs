namespace Cpctl.Bootstrap.Preflight.Fixes;

/// <summary>Finds and disables the lines of /etc/fstab that turn swap on at boot.</summary>
/// <remarks>A systemd unit may also enable swap. The user must find it when the check fails after a reboot.</remarks>
internal static class FstabSwap
{
    public const string Path = "/etc/fstab";
    public const string CopyPath = "/etc/fstab.before-cpctl";

    private const string Mark = "# cpctl preflight --fix: ";

    public static bool TurnsSwapOn(string text) => text.Split('\n').Any(IsSwap);

    /// <summary>Returns the text of /etc/fstab with its swap lines commented out.</summary>
    public static string WithoutSwap(string text) => string.Join('\n', text.Split('\n').Select(line => IsSwap(line) ? Mark + line : line));

    private static bool IsSwap(string line) =>
        line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) is [var device, _, "swap", .. var rest]
        && device[0] != '#'
        && !rest.Take(1).SelectMany(options => options.Split(',')).Contains("noauto");
}
