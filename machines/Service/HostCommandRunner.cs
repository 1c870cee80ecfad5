using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>Runs the host's programs non-interactively, each with a time limit.</summary>
internal sealed class HostCommandRunner(
    Func<string, IReadOnlyList<string>, CancellationToken, Task<ProgramRunResult>> run,
    MachineServiceActivity? progress = null
)
{
    /// <summary>The exit code with which timeout(1) reports that the time limit was reached.</summary>
    private const int TimedOut = 124;

    private const string DefaultLimit = "200s";

    /// <param name="command">The program and its arguments.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="limit">
    /// A duration in the format of timeout(1). The default is longer than systemd gives a unit to stop and start.
    /// </param>
    public async Task<ProgramRunResult> TryAsync(
        IReadOnlyList<string> command,
        CancellationToken cancellationToken,
        string limit = DefaultLimit
    )
    {
        string[] arguments = ["DEBIAN_FRONTEND=noninteractive", "timeout", "--kill-after=10s", limit, .. command];
        progress?.BeginProgram(command, limit);
        var result = await run("env", arguments, cancellationToken);
        progress?.BeginFileAccess();
        return result;
    }

    /// <returns>What the program printed.</returns>
    /// <exception cref="MachineException">The program failed.</exception>
    /// <inheritdoc cref="TryAsync"/>
    public async Task<string> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken, string limit = DefaultLimit)
    {
        var result = await TryAsync(command, cancellationToken, limit);
        return result.ExitCode == 0 ? result.Output : throw Failure($"`{string.Join(' ', command)}`", result, limit);
    }

    /// <summary>Describes why a program failed.</summary>
    /// <param name="what">The program or its purpose.</param>
    public static MachineException Failure(string what, ProgramRunResult run, string limit = DefaultLimit)
    {
        var why = run.ExitCode == TimedOut ? $"it did not end within {limit}" : string.Join(' ', Lines(run.Error).TakeLast(3));
        return new($"{what} failed: {why}");
    }

    public static string[] Lines(string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
