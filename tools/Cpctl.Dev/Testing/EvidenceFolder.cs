namespace Cpctl.Dev.Testing;

/// <summary>Where test programs leave logs and reports.</summary>
internal static class EvidenceFolder
{
    /// <summary>Recreates the folder, removing the files of an earlier run.</summary>
    public static void Renew(string path)
    {
        if (Directory.Exists(path))
            Directory.Delete(path, recursive: true);
        Directory.CreateDirectory(path);
    }
}
