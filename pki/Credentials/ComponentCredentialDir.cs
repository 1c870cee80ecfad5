using System.Security.Cryptography;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Credentials;

/// <summary>
/// A directory that a component's pod has mounted and in which all files change together, the way Kubernetes swaps mounted Secrets. It is
/// never replaced itself, because a bind mount would keep showing the old directory.
/// <code>
/// pki             → ..data/pki           stable links, made once
/// scheduler.conf  → ..data/scheduler.conf
/// ..data          → ..4f1c09aa           replaced by one rename: the swap
/// ..4f1c09aa/pki/scheduler.{crt,key}     complete and synced before the swap
/// </code>
/// </summary>
/// <param name="directory">The directory's path on the host.</param>
/// <param name="user">The only user besides root that can read the directory.</param>
internal sealed class ComponentCredentialDir(string directory, int user)
{
    private const string Current = "..data";

    /// <param name="files">Paths below the directory, each with the file to copy.</param>
    /// <returns>False when the files were already up to date.</returns>
    /// <exception cref="IOException">A file could not be read or written; the component still sees the previous files.</exception>
    public bool Publish(IReadOnlyDictionary<string, string> files)
    {
        var wanted = files.ToDictionary(file => file.Key, file => File.ReadAllBytes(file.Value), StringComparer.Ordinal);
        if (IsSame(wanted))
        {
            KeepAccess(directory);
            return false;
        }

        Ensure(directory);
        var version = $"..{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        foreach (var (name, content) in wanted)
        {
            var path = Path.Combine(directory, version, name);
            EnsureBelow(Path.GetDirectoryName(path)!);
            AtomicFile.Write(path, content, ModeOf(name));
            FileOwnerSetter.Give(path, user);
        }

        AtomicSymlink.Point(Path.Combine(directory, Current), version);
        foreach (var entry in wanted.Keys.Select(name => name.Split('/')[0]).Distinct(StringComparer.Ordinal))
            AtomicSymlink.Point(Path.Combine(directory, entry), $"{Current}/{entry}");

        RemoveOthers(version);
        return true;
    }

    private static UnixFileMode ModeOf(string name) => Path.GetExtension(name) is ".crt" or ".pub" ? FileModes.Public : FileModes.Secret;

    /// <summary>
    /// Whether the directory has exactly the wanted files. An extra file is a difference, because a component must not keep credentials
    /// that it no longer needs.
    /// </summary>
    private bool IsSame(Dictionary<string, byte[]> wanted)
    {
        var current = Path.Combine(directory, Current);
        return Directory.Exists(current)
            && Directory.EnumerateFiles(current, "*", SearchOption.AllDirectories).Count() == wanted.Count
            && wanted.All(file => IsSame(Path.Combine(current, file.Key), file.Value, ModeOf(file.Key)))
            && wanted.Keys.All(name => File.Exists(Path.Combine(directory, name)));
    }

    private static bool IsSame(string path, byte[] content, UnixFileMode mode) =>
        File.Exists(path) && File.GetUnixFileMode(path) == mode && content.AsSpan().SequenceEqual(File.ReadAllBytes(path));

    /// <summary>Recursively corrects file owners and directory modes, so that the component can read its credentials.</summary>
    private void KeepAccess(string path)
    {
        FileOwnerSetter.Keep(path, user);
        if (!Directory.Exists(path))
            return;

        DirectoryCreator.Ensure(path, FileModes.SecretDirectory);
        var withoutLinks = new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (var entry in Directory.EnumerateFileSystemEntries(path, "*", withoutLinks))
            KeepAccess(entry);
    }

    private void EnsureBelow(string path)
    {
        if (path != directory && !Directory.Exists(path))
        {
            EnsureBelow(Path.GetDirectoryName(path)!);
            Ensure(path);
        }
    }

    private void Ensure(string path)
    {
        DirectoryCreator.Ensure(path, FileModes.SecretDirectory);
        FileOwnerSetter.Give(path, user);
    }

    private void RemoveOthers(string version)
    {
        foreach (
            var old in Directory.EnumerateDirectories(
                directory,
                "..*",
                new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint }
            )
        )
        {
            if (Path.GetFileName(old) != version)
                Directory.Delete(old, recursive: true);
        }
    }
}
