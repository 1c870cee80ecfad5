using Cpctl.Api.Node;

namespace Cpctl.Machines.Service;

/// <summary>Runs the host's programs non-interactively, each with a time limit.</summary>
internal sealed class HostPrograms(
    Func<string, IReadOnlyList<string>, CancellationToken, Task<ProgramRun>> run,
    MachineProgress? progress = null
)
{
    /// <summary>Exit code of timeout(1).</summary>
    private const int TimedOut = 124;

    /// <param name="command">The program and its arguments.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="limit">
    /// A duration in the format of timeout(1). The default is longer than systemd gives a unit to stop and start.
    /// </param>
    public async Task<ProgramRun> TryAsync(IReadOnlyList<string> command, CancellationToken cancellationToken, string limit = "200s")
    {
        string[] arguments = ["LC_ALL=C", "DEBIAN_FRONTEND=noninteractive", "timeout", "--kill-after=10s", limit, .. command];
        progress?.BeginProgram(command, limit);
        var result = await run("env", arguments, cancellationToken);
        progress?.BeginFileAccess();
        return result;
    }

    /// <returns>What the program printed.</returns>
    /// <exception cref="MachineException">It failed.</exception>
    /// <inheritdoc cref="TryAsync"/>
    public async Task<string> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken, string limit = "200s")
    {
        var result = await TryAsync(command, cancellationToken, limit);
        if (result.ExitCode == 0)
            return result.Output;

        var why = result.ExitCode == TimedOut ? $"it did not end within {limit}" : string.Join(' ', Lines(result.Error).TakeLast(3));
        throw new MachineException($"`{string.Join(' ', command)}` failed: {why}");
    }

    public static string[] Lines(string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
