using System.Text;
using Cpctl.DevCluster.Processes;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Cpctl.DevCluster.Engine;

/// <summary>One program to run in a container to its end: arguments are passed as they are, no shell and no terminal in between.</summary>
internal sealed class ContainerExec(string container, params IEnumerable<string> command)
{
    /// <summary>The exit code of the engine's own command line when it could not run the program.</summary>
    private const int NotRun = 125;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly string[] _command = [.. command];

    public string? Input { get; init; }

    /// <summary>Called for every line of standard output and standard error while the program runs.</summary>
    public Action<string>? OnLine { get; init; }

    /// <summary>
    /// Runs the program to completion. Returns exit code 125 and the engine's message if it could not start or lost its container.
    /// Cancelling only stops the wait; the program keeps running.
    /// </summary>
    public async Task<CommandResult> RunAsync(CancellationToken cancellationToken = default)
    {
        var output = new ExecOutput(OnLine);
        var error = new ExecOutput(OnLine);
        try
        {
            var exec = await ContainerEngine.Client.Exec.CreateContainerExecAsync(
                container,
                new ContainerExecCreateParameters
                {
                    AttachStdin = Input is not null,
                    AttachStdout = true,
                    AttachStderr = true,
                    Cmd = _command,
                },
                cancellationToken
            );
            using var stream = await ContainerEngine.Client.Exec.StartContainerExecAsync(
                exec.ID,
                new ContainerExecStartParameters(),
                cancellationToken
            );
            await Task.WhenAll(WriteInputAsync(stream, cancellationToken), ReadAsync(stream, output, error, cancellationToken));
            return Result(await ExitCodeAsync(exec.ID, cancellationToken), output, error);
        }
        catch (Exception exception) when (exception is DockerApiException or IOException or HttpRequestException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            error.Append(Encoding.UTF8.GetBytes(exception.Message));
            return Result(NotRun, output, error);
        }
    }

    /// <summary>Runs to the end and returns the output; throws <see cref="CommandException"/> when the exit code is not 0.</summary>
    public async Task<string> OutputAsync(CancellationToken cancellationToken = default) =>
        (await RunAsync(cancellationToken)).EnsureSuccess().Output;

    public override string ToString() => string.Join(' ', ["exec", container, .. _command]);

    private CommandResult Result(long exitCode, ExecOutput output, ExecOutput error) =>
        new(ToString(), (int)exitCode, output.End(), error.End());

    private async Task WriteInputAsync(MultiplexedStream stream, CancellationToken cancellationToken)
    {
        if (Input is null)
            return;
        try
        {
            var bytes = Encoding.UTF8.GetBytes(Input);
            await stream.WriteAsync(bytes, 0, bytes.Length, cancellationToken);
            stream.CloseWrite();
        }
        catch (IOException)
        {
            // The program exited before it read all input; its exit code reports any failure.
        }
    }

    private static async Task ReadAsync(MultiplexedStream stream, ExecOutput output, ExecOutput error, CancellationToken cancellationToken)
    {
        var buffer = new byte[32 * 1024];
        while (await stream.ReadOutputAsync(buffer, 0, buffer.Length, cancellationToken) is { EOF: false } read)
            (read.Target == MultiplexedStream.TargetStream.StandardError ? error : output).Append(buffer.AsSpan(0, (int)read.Count));
    }

    /// <summary>Polls for the exit code. The streams close shortly before the engine records the exit.</summary>
    private static async Task<long> ExitCodeAsync(string exec, CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = await ContainerEngine.Client.Exec.InspectContainerExecAsync(exec, cancellationToken);
            if (!state.Running)
                return state.ExitCode ?? NotRun;
            await Task.Delay(PollInterval, cancellationToken);
        }
    }
}
