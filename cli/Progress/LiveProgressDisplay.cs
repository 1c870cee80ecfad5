using System.Globalization;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal.Phases;
using Spectre.Console;

namespace Cpctl.Cli.Progress;

/// <summary>A live list of phases on a terminal. It shows each phase's duration and what the running phase is waiting for.</summary>
internal sealed class LiveProgressDisplay : IPhaseProgress
{
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private readonly List<PhaseProgressLine> _lines;
    private readonly List<string> _warnings = [];

    private LiveProgressDisplay(TimeProvider time, IReadOnlyList<string> phases)
    {
        _time = time;
        _lines = [.. phases.Select(phase => new PhaseProgressLine(phase))];
    }

    /// <summary>Shows the list on a terminal while the work runs, and leaves its final state on screen.</summary>
    public static async Task RunAsync(
        TextWriter output,
        TimeProvider time,
        IReadOnlyList<string> phases,
        Func<IPhaseProgress, Task> work,
        CancellationToken cancellationToken
    )
    {
        var progress = new LiveProgressDisplay(time, phases);
        var running = work(progress);
        await ShowAsync(output, time, progress.Render, running, cancellationToken);
        await running;
    }

    /// <summary>Redraws the progress table until the task completes, fails or is cancelled.</summary>
    public static async Task ShowAsync(
        TextWriter output,
        TimeProvider time,
        Func<Grid> render,
        Task running,
        CancellationToken cancellationToken
    )
    {
        var console = AnsiConsole.Create(
            new AnsiConsoleSettings
            {
                Out = new AnsiConsoleOutput(output),
                Ansi = AnsiSupport.Yes,
                Interactive = InteractionSupport.Yes,
            }
        );
        await console
            .Live(render())
            .StartAsync(async display =>
            {
                while (!running.IsCompleted)
                {
                    display.UpdateTarget(render());
                    await Task.WhenAny(running, Task.Delay(TimeSpan.FromMilliseconds(120), time, cancellationToken));
                }

                display.UpdateTarget(render());
            });

        // End the progress display's line, so that the command's result or error starts on a new one.
        console.WriteLine();
    }

    public void Begin(string phase) => Change(phase, line =>
        {
            line.State = PhaseState.Running;
            line.Started = _time.GetTimestamp();
        });

    public void Report(string message)
    {
        lock (_gate)
        {
            if (_lines.Find(line => line.State == PhaseState.Running) is { } running)
                running.Message = message;
        }
    }

    public void Warn(string message)
    {
        lock (_gate)
            _warnings.Add(message);
    }

    public void End(string phase) => Change(phase, line => Finish(line, PhaseState.Done));

    public void Fail(string phase) => Change(phase, line => Finish(line, PhaseState.Failed));

    private void Finish(PhaseProgressLine line, PhaseState state)
    {
        line.State = state;
        line.Taken = _time.GetElapsedTime(line.Started);
    }

    private void Change(string phase, Action<PhaseProgressLine> change)
    {
        lock (_gate)
        {
            if (_lines.Find(line => line.Name == phase) is { } line)
                change(line);
        }
    }

    private Grid Render()
    {
        lock (_gate)
        {
            var grid = new Grid()
                .AddColumn(new GridColumn().NoWrap())
                .AddColumn(new GridColumn().NoWrap())
                .AddColumn(new GridColumn().RightAligned().NoWrap())
                .AddColumn();
            foreach (var line in _lines)
                grid.AddRow(Mark(line.State), Name(line), Time(line), Message(line));
            foreach (var warning in _warnings)
                grid.AddRow("[yellow]![/]", "[yellow]warning[/]", "", Visible(warning));
            return grid;
        }
    }

    public static string Mark(PhaseState state) =>
        state switch
        {
            PhaseState.Done => "[green]✓[/]",
            PhaseState.Failed => "[red]✗[/]",
            PhaseState.Running => "[blue]●[/]",
            _ => "[grey]·[/]",
        };

    private static string Name(PhaseProgressLine line) => line.State == PhaseState.Ahead ? $"[grey]{line.Name}[/]" : line.Name;

    private static string Message(PhaseProgressLine line) => line.State == PhaseState.Running ? $"[grey]{Visible(line.Message)}[/]" : "";

    private static string Visible(string text) => Markup.Escape(EscapedText.OfLines(text));

    private string Time(PhaseProgressLine line) =>
        line.State switch
        {
            PhaseState.Ahead => "",
            PhaseState.Running => Seconds(_time.GetElapsedTime(line.Started)),
            _ => Seconds(line.Taken),
        };

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture) + " s";
}
