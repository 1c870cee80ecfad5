using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Cli.Terminal;

/// <summary>Helpers for a file that a command creates for the user, and that must not replace an existing file.</summary>
internal static class NoOverwriteFile
{
    /// <exception cref="CpctlException">Exit code 3: the path exists.</exception>
    public static void RequireAbsent(string file, string why, string remedy)
    {
        if (Path.Exists(file))
            throw new CpctlException(ExitCode.Refused, $"{file} is not overwritten", why, remedy);
    }

    /// <exception cref="CpctlException">Exit code 2: the file can't be written there.</exception>
    public static void Write(string file, string text, UnixFileMode mode)
    {
        try
        {
            if (OperatingSystem.IsLinux())
                AtomicFile.Write(file, text, mode);
            else
                LocalFiles.Write(file, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{file} can't be written",
                e.Message,
                "Choose a location that you can write to.",
                e
            );
        }
    }
}
