using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Workstation.Hosts;
using Spectre.Console;

namespace Cpctl.Cli.Progress;

/// <summary>Progress of many hosts: on a terminal one live line for each, elsewhere one plain line for each event.</summary>
internal sealed class MultiHostProgressDisplay(CliConsole console, TimeProvider time) : IHostProgress
{
    /// <summary>With more hosts than this, the live display hides the idle ones.</summary>
    private const int MostLines = 20;

    private readonly long _started = time.GetTimestamp();
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, (PhaseState State, string Message)> _lines = new(StringComparer.Ordinal);

    public async Task<T> ShowAsync<T>(Task<T> work, CancellationToken cancellationToken)
    {
        if (console.ErrorIsTerminal)
            await LiveProgressDisplay.ShowAsync(console.Error.Plain, time, Render, work, cancellationToken);
        return await work;
    }

    public void Report(string host, string message) => Set(host, PhaseState.Running, message);

    public void Rest(string host, string message) => Set(host, PhaseState.Done, message);

    public void Fail(string host, string message) => Set(host, PhaseState.Failed, message);

    private void Set(string host, PhaseState state, string message)
    {
        lock (_gate)
        {
            if (_lines.GetValueOrDefault(host) == (state, message))
                return;
            _lines[host] = (state, message);
            if (!console.ErrorIsTerminal)
                console.Error.WriteLine($"[{time.GetElapsedTime(_started).TotalSeconds, 5:0.0}s] {host}: {message}");
        }
    }

    private Grid Render()
    {
        lock (_gate)
        {
            var grid = new Grid().AddColumn(new GridColumn().NoWrap()).AddColumn(new GridColumn().NoWrap()).AddColumn();
            foreach (var (host, (state, message)) in _lines.Where(line => _lines.Count <= MostLines || line.Value.State != PhaseState.Done))
                grid.AddRow(LiveProgressDisplay.Mark(state), Markup.Escape(host), Markup.Escape(EscapedText.OfLine(message)));
            return grid;
        }
    }
}
