using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Overview;

/// <summary><c>cpctl status --watch</c> in a tmux of its own, which begins with 80 × 24.</summary>
internal sealed class WatchTerminal(string socket) : IAsyncDisposable
{
    public static async Task<WatchTerminal> StartAsync(OverviewBrowser workstation)
    {
        var terminal = new WatchTerminal(workstation.PathOf("tmux"));
        var script = $"echo before; {workstation.CommandLine} status --watch; echo exit $?; read _";
        await terminal.TmuxAsync("new-session", "-d", "-x", "80", "-y", "24", script);
        return terminal;
    }

    public async Task<string> TmuxAsync(params string[] arguments)
    {
        var command = new Command("tmux", ["-u", "-f", "/dev/null", "-S", socket, .. arguments])
        {
            Environment = new Dictionary<string, string> { ["SHELL"] = "/bin/bash" },
        };
        return (await command.RunAsync(CancellationToken.None)).EnsureSuccess().Output;
    }

    /// <summary>Waits until the screen has all these texts, and returns it.</summary>
    public async Task<string> ShowsAsync(params string[] texts)
    {
        var screen = "";
        await Eventually.HoldsAsync(string.Join(", ", texts), TimeSpan.FromMinutes(1), async () =>
        {
            screen = await TmuxAsync("capture-pane", "-p");
            return texts.All(text => screen.Contains(text, StringComparison.Ordinal)) ? null : screen;
        });
        return screen;
    }

    public async ValueTask DisposeAsync() => await TmuxAsync("kill-server");
}
