using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;

namespace Cpctl.Workstation.Ssh;

/// <summary>Creates files with secrets on the workstation. Unlike <see cref="AtomicFile"/>, it does not need Linux.</summary>
public static class LocalFiles
{
    /// <exception cref="CpctlException">The path exists (exit code 3).</exception>
    public static void RequireAbsent(string file)
    {
        if (Path.Exists(file))
            throw new CpctlException(ExitCode.Refused, $"{file} is not overwritten", "the file exists", "Choose another name with -o.");
    }

    /// <summary>Creates a file that only its owner can read. On Windows, it has the permissions of its folder.</summary>
    /// <exception cref="CpctlException">The file can't be created (exit code 2).</exception>
    public static FileStream Create(string file)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = FileModes.Secret;
        try
        {
            return new FileStream(file, options);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(ExitCode.BadInput, $"{file} can't be written", e.Message, "Use a folder that you can write to.", e);
        }
    }

    /// <summary>Creates a folder that only its owner can enter, unless it exists.</summary>
    internal static void CreateFolder(string folder) =>
        _ = OperatingSystem.IsWindows() ? Directory.CreateDirectory(folder) : Directory.CreateDirectory(folder, FileModes.SecretDirectory);

    /// <summary>Writes a new file, which appears only when it is complete.</summary>
    public static void Write(string file, string text)
    {
        var partial = $"{file}.{RandomNumberGenerator.GetHexString(8, lowercase: true)}.partial";
        using (var stream = Create(partial))
        {
            stream.Write(Encoding.UTF8.GetBytes(text));
            stream.Flush(flushToDisk: true);
        }

        File.Move(partial, file);
    }
}
