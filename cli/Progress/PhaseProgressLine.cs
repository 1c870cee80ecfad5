namespace Cpctl.Cli.Progress;

/// <summary>One line of the live progress display: a phase's name and state.</summary>
internal sealed class PhaseProgressLine(string name)
{
    public string Name { get; } = name;

    public PhaseState State { get; set; } = PhaseState.Ahead;

    public string Message { get; set; } = "";

    public long Started { get; set; }

    public TimeSpan Taken { get; set; }
}

internal enum PhaseState
{
    Ahead,
    Running,
    Done,
    Failed,
}
