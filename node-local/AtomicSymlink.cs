namespace Cpctl.NodeLocal;

/// <summary>Symbolic links that change from one target to another in one step.</summary>
public static class AtomicSymlink
{
    /// <summary>
    /// Makes <paramref name="path"/> a link to <paramref name="target"/> (as written, usually relative), replacing a link or file.
    /// </summary>
    /// <returns>False if the link already pointed there.</returns>
    public static bool Point(string path, string target)
    {
        if (new FileInfo(path).LinkTarget == target)
            return false;

        TemporaryFiles.DeleteAbandoned(path);
        var temporary = TemporaryFiles.NewFor(path);
        File.CreateSymbolicLink(temporary, target);
        if (LibC.Rename(temporary, path) is not 0 and var error)
        {
            File.Delete(temporary);
            throw new IOException($"cannot replace {path} by a link: {new System.ComponentModel.Win32Exception(error).Message}");
        }

        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        return true;
    }
}
