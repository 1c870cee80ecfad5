using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Images;

/// <summary>The commits that tests/Releases records, and their programs, which are built from this repository's history.</summary>
public static class ReleasedCommit
{
    /// <summary>
    /// A script that publishes a commit with that commit's own script and for its own .NET release, but with today's SDK, so that a
    /// machine needs only one.
    /// </summary>
    private const string Publish = """
        source=$(mktemp -d)
        trap 'rm -rf "$source"' EXIT
        git archive "$1" | tar -x -C "$source"
        cp global.json "$source"
        cp tools/binaries/released-runtime.targets "$source/Directory.Build.targets"
        MSBUILDDISABLENODEREUSE=1 RunAnalyzers=false "$source/tools/binaries/publish-cpctl.sh" "$2"
        """;

    public static string Fixtures { get; } = Path.Combine(DevPaths.Repository, "tests", "Releases");

    public static IEnumerable<string> All => Directory.GetDirectories(Fixtures).Select(folder => Path.GetFileName(folder));

    /// <summary>Returns the program of the last released commit.</summary>
    public static async Task<CpctlBinary> LastAsync(Progress progress, CancellationToken cancellationToken)
    {
        var newest = new Command("git", ["-C", DevPaths.Repository, "rev-list", "-1", .. All]);
        var id = await newest.OutputAsync(cancellationToken);
        return await PublishAsync(All.Single(commit => id.StartsWith(commit, StringComparison.Ordinal)), progress, cancellationToken);
    }

    /// <summary>Returns the program of a released commit. Building it takes minutes, so it is cached.</summary>
    public static async Task<CpctlBinary> PublishAsync(string commit, Progress progress, CancellationToken cancellationToken)
    {
        var folder = Path.Combine(DevPaths.Cache, "released", commit);
        var program = new CpctlBinary(Path.Combine(folder, "cpctl"), "released", commit);
        if (!File.Exists(program.Path))
        {
            var publish = new Command("bash", "-eo", "pipefail", "-c", Publish, "publish", commit, folder)
            {
                WorkingDirectory = DevPaths.Repository,
            };
            await progress.StepAsync($"publishing the release {commit}", () => publish.OutputAsync(cancellationToken));
        }

        return program;
    }
}
