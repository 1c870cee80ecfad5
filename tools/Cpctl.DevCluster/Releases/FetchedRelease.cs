using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Releases;

/// <summary>Programs that come from conda-forge or from their project's downloads, and are kept in the cache.</summary>
internal static class FetchedRelease
{
    /// <summary>The only release that conda-forge has. It serves every supported Kubernetes.</summary>
    public const string CoreDnsVersion = "v1.8.4";

    /// <param name="project">kubernetes, coredns, helm or actionlint.</param>
    /// <returns>The folder with the programs.</returns>
    public static async Task<string> FolderAsync(string project, string version, Progress progress, CancellationToken cancellationToken)
    {
        var folder = Path.Combine(DevPaths.Cache, project, version);
        if (!Directory.Exists(folder))
        {
            await progress.StepAsync($"fetching {project} {version}", () =>
                Scripts.RunAsync("binaries/fetch-release.sh", [project, version, folder], progress, cancellationToken)
            );
        }
        return folder;
    }
}
