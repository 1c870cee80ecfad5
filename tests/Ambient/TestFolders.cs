using System.Runtime.CompilerServices;

namespace Cpctl.Ambient;

/// <summary>The folders that outlast a run of the tests.</summary>
internal static class TestFolders
{
    /// <summary>The checkout these tests were built from.</summary>
    public static string Checkout { get; } = Path.GetFullPath("../..", Path.GetDirectoryName(ThisFile())!);

    /// <summary>Where the scripts of tools/binaries keep the programs that they fetch.</summary>
    public static string Cache =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } xdg
            ? Path.Combine(xdg, "cpctl")
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache/cpctl");

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
