using System.ComponentModel;
using System.Diagnostics;

namespace Cpctl.Api.Contract;

/// <summary>
/// Finds and starts other programs. Like Go's exec.LookPath, it looks up a bare name only in PATH. .NET would first try this executable's
/// directory and the current directory, where anybody could have put a file with that name.
/// </summary>
public static class ExternalPrograms
{
    /// <summary>systemd's default PATH, used when PATH is unset or empty.</summary>
    private const string SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin";

    private const int NoSuchFile = 2;
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static string? PathVariable => Environment.GetEnvironmentVariable("PATH");

    /// <summary>Starts a program, after replacing <see cref="ProcessStartInfo.FileName"/> with its full path.</summary>
    /// <exception cref="Win32Exception">The program is not in PATH, or can't be executed.</exception>
    public static Process Start(ProcessStartInfo start)
    {
        start.FileName = Resolve(start.FileName);
#pragma warning disable RS0030 // This is the wrapper that all other code must use.
        return Process.Start(start)!;
#pragma warning restore RS0030
    }

    /// <summary>The full path of a program. A name with a slash is a path already, and is not looked up.</summary>
    /// <exception cref="Win32Exception">A bare name is not in PATH.</exception>
    public static string Resolve(string program) =>
        program.Contains('/', StringComparison.Ordinal)
            ? Path.Combine(Path.IsPathRooted(program) ? "" : Environment.CurrentDirectory, program)
            : Find(program, PathVariable) ?? throw new Win32Exception(NoSuchFile, $"{program} was not found in PATH");

    /// <summary>
    /// The full path of a tool that a package installs, such as nft; null when there is none. The system's folders are searched after PATH,
    /// because root's PATH lacks the sbin folders after <c>su</c> and under cron.
    /// </summary>
    public static string? FindSystemTool(string name) => Find(name, $"{PathVariable}:{SystemPath}");

    /// <summary>
    /// Finds an executable in the directories of a PATH value. Empty and relative entries of <paramref name="path"/> depend on the current
    /// directory, and are skipped.
    /// </summary>
    internal static string? Find(string name, string? path) =>
        (string.IsNullOrEmpty(path) ? SystemPath : path)
            .Split(Path.PathSeparator)
            .Where(Path.IsPathFullyQualified)
            .Select(folder => Path.Combine(folder, OperatingSystem.IsWindows() && !Path.HasExtension(name) ? $"{name}.exe" : name))
            .FirstOrDefault(IsExecutable);

    /// <summary>Whether the path is an executable file. UnixFileMode follows symlinks, and is -1 for a dangling one.</summary>
    private static bool IsExecutable(string path) =>
        OperatingSystem.IsWindows()
            ? File.Exists(path)
            : new FileInfo(path) is { Exists: true, UnixFileMode: > UnixFileMode.None and var mode }
                && (mode & Executable) != UnixFileMode.None;
}
