using System.Collections.Concurrent;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Microsoft.Playwright;

namespace Cpctl.EndToEnd.Tests.Overview;

/// <summary>This machine as a workstation: <c>cpctl ui</c> with a node's kubeconfig, and Chromium.</summary>
internal sealed class OverviewBrowser : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cpctl-overview-");
    private readonly CancellationTokenSource _end = new();
    private readonly List<Task> _commands = [];
    private readonly string _cpctl;
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    private OverviewBrowser(Toolchain toolchain) => _cpctl = DevPaths.Variable("CPCTL_WORKSTATION") ?? toolchain.Cpctl!.Path;

    /// <summary>Errors of the pages' scripts, violations of their policy, and requests to anywhere else.</summary>
    public ConcurrentQueue<string> Errors { get; } = [];

    /// <summary>The start of a command line for a shell.</summary>
    public string CommandLine => $"KUBECONFIG={PathOf("kubeconfig")} {_cpctl}";

    public static async Task<OverviewBrowser> StartAsync(Toolchain toolchain, Node node)
    {
        var started = new OverviewBrowser(toolchain);
        await node.CopyOutAsync("/etc/kubernetes/admin.conf", started.PathOf("kubeconfig"), TestContext.Current.CancellationToken);
        started._playwright = await Playwright.CreateAsync();
        var folders = Environment.GetEnvironmentVariable("PATH")!.Split(':');
        started._browser = await started._playwright.Chromium.LaunchAsync(
            new()
            {
                ExecutablePath = folders.Select(folder => Path.Combine(folder, "chromium")).First(File.Exists),
                Args = ["--disable-gpu", "--disable-quic"],
            }
        );
        Assertions.SetDefaultExpectTimeout((float)TimeSpan.FromMinutes(3).TotalMilliseconds);
        return started;
    }

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    public Command Cpctl(Action<string>? onLine, params string[] arguments) =>
        new(_cpctl, arguments)
        {
            OnLine = onLine,
            Environment = new Dictionary<string, string> { ["KUBECONFIG"] = PathOf("kubeconfig") },
        };

    /// <summary>Starts a command that runs until the test ends, or until <paramref name="stop"/>.</summary>
    public Task Start(Command command, CancellationToken stop = default)
    {
        var running = RunAsync();
        _commands.Add(running);
        return running;

        async Task RunAsync()
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, _end.Token);
            (await command.RunAsync(either.Token)).EnsureSuccess();
        }
    }

    /// <summary>Starts <c>cpctl ui</c>, and returns the address that it prints.</summary>
    public async Task<string> ServeAsync(CancellationToken stop = default)
    {
        var address = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = Start(
            Cpctl(line => _ = line.StartsWith("http://", StringComparison.Ordinal) && address.TrySetResult(line), "ui"),
            stop
        );
        await await Task.WhenAny(address.Task, running);
        return await address.Task;
    }

    public async Task<IPage> NewPageAsync()
    {
        var page = await _browser!.NewPageAsync(
            new()
            {
                ViewportSize = new() { Width = 1200, Height = 800 },
                Permissions = ["clipboard-read", "clipboard-write"],
            }
        );
        page.PageError += (_, error) => Errors.Enqueue(error);
        page.Console += (_, message) => Note(message.Text.Contains("Content Security Policy", StringComparison.Ordinal), message.Text);
        page.Request += (_, request) => Note(new Uri(request.Url) is { IsFile: false, IsLoopback: false }, request.Url);
        return page;

        void Note(bool isError, string text)
        {
            if (isError)
                Errors.Enqueue(text);
        }
    }

    public static Task ScreenshotAsync(IPage page, string name) =>
        page.ScreenshotAsync(new() { Path = Path.Combine(DevPaths.Artifacts, "test", "screenshots", $"{name}.png"), FullPage = true });

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_commands)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await (_browser?.DisposeAsync() ?? ValueTask.CompletedTask);
        _playwright?.Dispose();
        _end.Dispose();
        _folder.Delete(recursive: true);
    }
}
