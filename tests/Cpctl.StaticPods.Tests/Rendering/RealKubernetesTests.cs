using System.Diagnostics;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Versions;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

/// <summary>The table of flags against the binaries themselves, which tools/binaries/fetch-release.sh fetches once.</summary>
[Trait("Category", "Nodes")]
public partial class RealKubernetesTests
{
    private const string Version = "v1.20.3";

    /// <summary>A kubeconfig for a server that does not exist. The scheduler opens its ports before it contacts the API.</summary>
    private const string Kubeconfig = """
        apiVersion: v1
        kind: Config
        clusters: [{name: none, cluster: {server: "https://127.0.0.1:1"}}]
        users: [{name: none, user: {token: none}}]
        contexts: [{name: none, context: {cluster: none, user: none}}]
        current-context: none
        """;

    [Theory]
    [InlineData(ComponentNames.ApiServer)]
    [InlineData(ComponentNames.ControllerManager)]
    [InlineData(ComponentNames.Scheduler)]
    [InlineData(ComponentNames.Kubelet)]
    public async Task Help_OfTheRelease_ListsFlagsOfTheTable(string program)
    {
        var directory = await DirectoryAsync();

        var help = await RunAsync(Path.Combine(directory, program), "--help");

        var flags = Flag()
            .Matches(help)
            .Select(match => FlagName.Normalised(match.Groups["name"].Value))
            .Distinct(StringComparer.Ordinal)
            .ToArray();
        Assert.NotEmpty(flags);
        Assert.Empty(flags.Except(ComponentFlagTable.Names(program, ReleaseVersion.Parse(Version).Minor)).Except(["help", "version"]));
    }

    [Fact]
    public async Task Scheduler_WithTheRenderedConfiguration_OpensNoPlainPortToTheNetwork()
    {
        var directory = TemporaryFolder.Create();
        try
        {
            var kubeconfig = Path.Combine(directory.FullName, "kubeconfig");
            await File.WriteAllTextAsync(kubeconfig, Kubeconfig, TestContext.Current.CancellationToken);
            var config = Path.Combine(directory.FullName, "config.yaml");
            var rendered = TestSpecs.File(TestSpecs.Spec(Version), "kube-scheduler-r1/config.yaml");
            await File.WriteAllTextAsync(
                config,
                rendered.Replace("/etc/kubernetes/scheduler.conf", kubeconfig, StringComparison.Ordinal),
                TestContext.Current.CancellationToken
            );

            var log = await LogUntilAsync(
                "Serving securely on",
                Path.Combine(await DirectoryAsync(), ComponentNames.Scheduler),
                $"--config={config}",
                "--bind-address=127.0.0.1",
                "--secure-port=20259"
            );

            Assert.All(log.Where(line => line.Contains("insecurely", StringComparison.Ordinal)), line =>
                Assert.EndsWith("on 127.0.0.1:10251", line, StringComparison.Ordinal)
            );
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static async Task<IReadOnlyList<string>> LogUntilAsync(string sign, string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardError = true, UseShellExecute = false }
        )!;
        try
        {
            var lines = new List<string>();
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
            timeout.CancelAfter(TimeSpan.FromSeconds(60));
            while (await process.StandardError.ReadLineAsync(timeout.Token) is { } line)
            {
                lines.Add(line);
                if (line.Contains(sign, StringComparison.Ordinal))
                    return lines;
            }

            throw new InvalidOperationException(string.Join('\n', lines));
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
        }
    }

    private static async Task<string> DirectoryAsync()
    {
        var directory = Path.Combine(TestFolders.Cache, "kubernetes", Version);
        if (!File.Exists(Path.Combine(directory, ComponentNames.Kubelet)))
            await RunAsync(Path.Combine(TestFolders.Checkout, "tools/binaries/fetch-release.sh"), "kubernetes", Version, directory);

        return directory;
    }

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var run = await ProgramRunResult.RunAsync(program, arguments, TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == 0, $"{program} {string.Join(' ', arguments)}: {run.Error}");
        return run.Output + run.Error;
    }

    [GeneratedRegex(
        @"^ +(-[a-zA-Z], )?--(?<name>[a-z0-9_-]+)",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Flag();
}
