using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Cpctl.NodeLocal;

/// <summary>
/// Repairs individual files of a node. A file that can't be derived from others has a spare (backup) copy in another directory tree. A
/// repair archives a file before it replaces that file.
/// </summary>
/// <param name="log">Receives one sentence for each repair.</param>
public sealed class FileRepair(NodePaths paths, TimeProvider time, Action<string> log)
{
    /// <summary>What an administrator can do when a spare copy can't be written.</summary>
    public const string SpareRemedy = "Check that the disk is writable and has room.";

    private const string Suffix = "-damaged";
    private const UnixFileMode WritableByOthers = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <summary>Why <see cref="Keep"/> last failed to write a spare copy. Callers clear it before they check their files again.</summary>
    public string? SpareProblem { get; set; }

    /// <summary>Returns what <paramref name="load"/> reads; null if the file is missing or its content is unusable.</summary>
    public static T? TryLoad<T>(Func<T?> load)
        where T : class
    {
        try
        {
            return load();
        }
        catch (Exception e)
            when (e
                    is InvalidDataException
                        or CryptographicException
                        or JsonException
                        or FileNotFoundException
                        or DirectoryNotFoundException
            )
        {
            return null;
        }
    }

    /// <summary>
    /// Updates the spare copy from which a file can be restored. Errors are returned instead of thrown, so that the caller can still use
    /// the original.
    /// </summary>
    /// <returns>Why the copy could not be written; null if it was.</returns>
    public static string? UpdateSpare(NodePaths paths, Func<NodePaths, string> file)
    {
        try
        {
            var spares = paths.SparesOf(file(paths));
            DirectoryCreator.Ensure(spares.Root, FileModes.SecretDirectory);
            AtomicFile.Write(file(spares), File.ReadAllBytes(file(paths)), FileModes.Secret);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    /// <summary>
    /// Updates the spare copy of an intact file, or restores a missing or damaged file from it. Leaves a damaged file that has no copy.
    /// </summary>
    /// <param name="file">Returns the file's path, given either the node's paths or the paths of the spare copies.</param>
    /// <param name="load">Reads the file from either set of paths.</param>
    /// <param name="mayFollow">Whether the file (first argument) can be newer than its copy. If not, it is restored. Null skips the
    /// test.</param>
    public FileRepairResult Keep<T>(
        Func<NodePaths, string> file,
        Func<NodePaths, T?> load,
        Func<T, T, bool>? mayFollow = null,
        UnixFileMode mode = FileModes.Secret
    )
        where T : class
    {
        var path = file(paths);
        var spares = paths.SparesOf(path);
        var own = File.Exists(path) ? TryLoad(() => load(paths)) : null;
        var spare = File.Exists(file(spares)) ? TryLoad(() => load(spares)) : null;
        if (own is not null && (spare is null || mayFollow?.Invoke(own, spare) != false))
        {
            KeepAccess(path, mode);
            if (UpdateSpare(paths, file) is { } problem)
                log(SpareProblem = $"can't write the spare copy of {paths.OnNode(path)}: {problem}");

            return FileRepairResult.Sound;
        }

        if (spare is null)
            return Path.Exists(path) ? FileRepairResult.Damaged : FileRepairResult.Missing;

        Restore(path, File.ReadAllBytes(file(spares)), mode);
        return FileRepairResult.Restored;
    }

    /// <inheritdoc cref="Restore(string, byte[], UnixFileMode, int)"/>
    public bool Restore(string path, string text, UnixFileMode mode = FileModes.Secret, int user = 0) =>
        Restore(path, Encoding.UTF8.GetBytes(text), mode, user);

    /// <summary>Makes a file have the given content, mode and owner. Different existing content is archived first.</summary>
    /// <returns>Whether the content had to be written.</returns>
    public bool Restore(string path, byte[] content, UnixFileMode mode = FileModes.Secret, int user = 0)
    {
        var differs = !File.Exists(path) || new FileInfo(path).Length != content.Length || !File.ReadAllBytes(path).SequenceEqual(content);
        if (differs)
        {
            if (Directory.Exists(path))
                SetAside(path);
            else
                ArchiveCopy(path);

            AtomicFile.Write(path, content, mode);
            log($"restored {paths.OnNode(path)}");
        }

        KeepAccess(path, mode, user);
        return differs;
    }

    /// <summary>Moves a damaged file or directory to the archive.</summary>
    public void SetAside(string path)
    {
        if (new NodeFileArchiver(paths, time).Move(path, Path.GetFileName(path) + Suffix) is { } archived)
            log($"moved the damaged {paths.OnNode(path)} to {paths.OnNode(archived)}");
    }

    /// <summary>Moves the file to the archive if it exists and <paramref name="load"/> can't read it.</summary>
    /// <returns>Whether it was moved.</returns>
    public bool SetAsideIfDamaged<T>(string path, Func<T?> load)
        where T : class
    {
        if (!Path.Exists(path) || (File.Exists(path) && TryLoad(load) is not null))
            return false;

        SetAside(path);
        return true;
    }

    /// <summary>
    /// Archives a file that is about to be replaced. The file is copied instead of moved, so that readers never find it missing.
    /// </summary>
    public void ArchiveCopy(string path)
    {
        if (File.Exists(path))
            new NodeFileArchiver(paths, time).Copy(path, Path.GetFileName(path) + Suffix);
    }

    /// <summary>Corrects the mode and owner of a file or directory, if it exists.</summary>
    /// <param name="mode">The mode to set; null only removes the write permission of group and others.</param>
    public void KeepAccess(string path, UnixFileMode? mode, int user = 0)
    {
        if (LibC.Owner(path) is not { } present)
            return;

        var wanted = mode ?? (present.Mode & ~WritableByOthers);
        if (present.Mode != wanted)
        {
            File.SetUnixFileMode(path, wanted);
            log($"corrected the mode of {paths.OnNode(path)}");
        }

        FileOwnerSetter.Keep(path, user);
    }
}

/// <summary>
/// The state of a file after <see cref="FileRepair.Keep"/> has checked it and tried to restore it from its spare copy.
/// </summary>
public enum FileRepairResult
{
    Sound,
    Restored,

    /// <summary>Neither the file nor a usable spare copy exists.</summary>
    Missing,

    /// <summary>The file is unusable, and no usable spare copy exists.</summary>
    Damaged,
}
