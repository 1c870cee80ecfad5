namespace Cpctl.Temporary;

/// <summary>
/// Folders for tests, all below one of this run. Tests delete theirs; what they leave goes when the program ends, and what a killed run has
/// left goes with the next one, which finds its lock free.
/// </summary>
internal static class TemporaryFolder
{
    private const string Prefix = "cpctl-tests-";

    /// <summary>The age below which a run's lock file is left alone, because it exists briefly before it is locked.</summary>
    private static readonly TimeSpan Young = TimeSpan.FromMinutes(1);

    private static readonly Lazy<string> OfRun = new(() => Begin(Path.GetTempPath()));

    /// <summary>
    /// This run's folder in a memory file system, if there is one. It suits tests that sync every write but need no durability.
    /// </summary>
    private static readonly Lazy<string> OfRunInMemory = new(() => Directory.Exists("/dev/shm") ? Begin("/dev/shm") : OfRun.Value);

    public static DirectoryInfo Create() => Create(OfRun.Value);

    public static DirectoryInfo CreateInMemory() => Create(OfRunInMemory.Value);

    private static DirectoryInfo Create(string run) => Directory.CreateDirectory(Path.Combine(run, Path.GetRandomFileName()));

    private static string Begin(string place)
    {
        var before = (TimeProvider.System.GetUtcNow() - Young).UtcDateTime;
        foreach (var old in Directory.EnumerateFiles(place, $"{Prefix}*.lock").Where(file => File.GetLastWriteTimeUtc(file) < before))
            TryRemove(old);
        var name = Path.Combine(place, Prefix + Path.GetRandomFileName());
        var held = new FileStream($"{name}.lock", FileMode.CreateNew, FileAccess.Write, FileShare.None);
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            held.Dispose();
            TryRemove(held.Name);
        };
        return name;
    }

    /// <summary>Removes the folder of an earlier run, unless that run still holds its lock.</summary>
    private static void TryRemove(string file)
    {
        try
        {
            using var free = new FileStream(file, FileMode.Open, FileAccess.Write, FileShare.None);
            var folder = Path.ChangeExtension(file, null);
            if (Directory.Exists(folder))
                Directory.Delete(folder, recursive: true);
            File.Delete(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Held by its run, removed by another one, or of another user.
        }
    }
}
