using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Overview.Views;

namespace Cpctl.Cli.Overview;

/// <summary><c>cpctl status --watch</c>: redraws the status on a terminal, and otherwise prints one line for each change.</summary>
internal sealed class StatusWatch(CliConsole console, TimeProvider time)
{
    /// <summary>Switches to the terminal's alternate screen, hides the cursor and turns line wrapping off.</summary>
    private const string Enter = "\e[?1049h\e[?25l\e[?7l";

    private const string Leave = "\e[?7h\e[?25h\e[?1049l";

    /// <summary>How often the window size and the displayed ages are refreshed.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(200);

    public Task RunAsync(LiveClusterOverview cluster, CancellationToken cancellationToken) =>
        console.Window() is null ? PrintAsync(cluster, cancellationToken) : DrawAsync(cluster, cancellationToken);

    private async Task PrintAsync(LiveClusterOverview cluster, CancellationToken cancellationToken)
    {
        var changes = new StatusChangeFormatter();
        for (OverviewSnapshot? snapshot = null; ; await console.Out.FlushAsync(cancellationToken))
        {
            snapshot = await cluster.NextAsync(snapshot, cancellationToken);
            foreach (var line in changes.Next(snapshot))
                await console.Out.WriteLineAsync($"{Rfc3339.Seconds(time.GetUtcNow())} {line}");
        }
    }

    private async Task DrawAsync(LiveClusterOverview cluster, CancellationToken cancellationToken)
    {
        var output = console.Out.Plain;
        await output.WriteAsync(Enter, CancellationToken.None);
        try
        {
            for (var drawn = ""; ; await Task.Delay(Tick, time, cancellationToken))
            {
                var (snapshot, window) = (cluster.OverviewSnapshot, console.Window() ?? CliConsole.UsualWindow);
                var lines = StatusScreenRenderer.Of(snapshot, time.GetUtcNow(), window.Width, window.Height);

                // The first line is bold. A stale view is dimmed, below the lines that say it is stale.
                var styles = lines.Select(
                    (_, index) =>
                        index == 0 ? 1
                        : snapshot.Lost is not null && index >= StatusScreenRenderer.LostLines ? 2
                        : 0
                );
                var screen = $"\e[H{string.Join("\r\n", lines.Zip(styles, (line, style) => $"\e[2K\e[{style}m{line}\e[0m"))}\e[J";
                if ($"{window}{screen}" != drawn)
                    await output.WriteAsync(screen, CancellationToken.None);
                drawn = $"{window}{screen}";
            }
        }
        finally
        {
            await output.WriteAsync(Leave, CancellationToken.None);
        }
    }
}
