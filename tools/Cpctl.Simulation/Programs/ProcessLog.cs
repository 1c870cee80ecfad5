using System.Text;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Programs;

/// <summary>A process's standard error, which goes to <see cref="SimulatedProcess.Log"/> line by line.</summary>
internal sealed class ProcessLog(SimulatedProcess process) : TextWriter
{
    private string _unfinished = "";

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(string? value)
    {
        var lines = (_unfinished + value).Split('\n');
        _unfinished = lines[^1];
        foreach (var line in lines[..^1])
            process.Log(line);
    }

    public override void WriteLine(string? value) => Write(value + "\n");
}
