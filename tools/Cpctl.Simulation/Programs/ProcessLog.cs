using System.Text;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Programs;

/// <summary>A process's output, which goes to <see cref="SimulatedProcess.Log"/> line by line.</summary>
/// <param name="kept">Receives the lines too.</param>
internal sealed class ProcessLog(SimulatedProcess process, List<string>? kept = null) : TextWriter
{
    private string _unfinished = "";

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(string? value)
    {
        var lines = (_unfinished + value).Split('\n');
        _unfinished = lines[^1];
        kept?.AddRange(lines[..^1]);
        foreach (var line in lines[..^1])
            process.Log(line);
    }

    public override void WriteLine(string? value) => Write(value + "\n");
}
