using System.Globalization;
using Cpctl.DevCluster;

namespace Cpctl.Dev.Testing;

/// <summary>Keeps the test reports of earlier runs in the user's cache, so that a run in a new clone has timings to compare with.</summary>
internal static class RunHistory
{
    private const int Kept = 10;

    private static string Folder => Path.Combine(DevPaths.Cache, "test-runs");

    /// <summary>Stores the reports of the current run, and deletes the oldest runs.</summary>
    /// <param name="evidence">The folder that holds the reports.</param>
    /// <param name="began">When the run began.</param>
    public static void Keep(string evidence, DateTimeOffset began)
    {
        var run = Directory.CreateDirectory(Path.Combine(Folder, began.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture)));
        foreach (var report in Directory.EnumerateFiles(evidence, "*.xml"))
            File.Copy(report, Path.Combine(run.FullName, Path.GetFileName(report)), overwrite: true);
        foreach (var old in Directory.EnumerateDirectories(Folder).OrderDescending(StringComparer.Ordinal).Skip(Kept))
            Directory.Delete(old, recursive: true);
    }
}
