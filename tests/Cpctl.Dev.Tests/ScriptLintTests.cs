using Cpctl.DevCluster;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Releases;

namespace Cpctl.Dev.Tests;

[Trait("Category", "Unit")]
public sealed class ScriptLintTests
{
    /// <summary>Scripts that are older than this check. The list never grows.</summary>
    private static readonly string[] Unchecked =
    [
        "base-image.sh",
        "debian-packages.sh",
        "docker-registry.sh",
        "engine.sh",
        "fetch-etcd.sh",
        "fetch-prometheus.sh",
        "fetch-root.sh",
        "publish-cpctl.sh",
        "release-tools.sh",
        "s3-server.sh",
        "test-tools.sh",
    ];

    [Fact]
    [Trait("Category", "Long")]
    public Task PageCode_PassesTheTypeCheckerTheLinterAndTheFormatter() =>
        AssertPassesAsync(new Command(DevPaths.Tool("binaries/page.sh"), "check"));

    [Fact]
    [Trait("Category", "Long")]
    public async Task Workflows_PassActionlint()
    {
        var folder = await FetchedRelease.FolderAsync("actionlint", "v1.7.12", Progress.Silent, TestContext.Current.CancellationToken);
        var workflows = Directory.GetFiles(Path.Combine(DevPaths.Repository, ".github", "workflows"));

        await AssertPassesAsync(new Command(Path.Combine(folder, "actionlint"), workflows));
    }

    [Fact]
    public async Task Scripts_PassShellCheck()
    {
        var scripts = Directory
            .EnumerateFiles(DevPaths.Tool(""), "*.sh", SearchOption.AllDirectories)
            .Where(script => !Unchecked.Contains(Path.GetFileName(script)));

        await AssertPassesAsync(new Command("shellcheck", [.. scripts]));
    }

    private static async Task AssertPassesAsync(Command linter)
    {
        var result = await linter.RunAsync(TestContext.Current.CancellationToken);
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
    }
}
