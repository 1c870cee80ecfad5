using System.Runtime.InteropServices;
using System.Text.Json;
using Cpctl.Agent.Execution;
using Cpctl.Bootstrap.Host;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// The program of the privileged pod through which a task reaches another node without a login. It enters the host's file system, runs the
/// task there, and leaves the result as the container's termination message.
/// </summary>
public static partial class TaskPodProgram
{
    internal const string TaskDirectory = "/task";
    internal const string TaskName = "task.json";

    /// <summary>The kubelet keeps 4096 bytes of a termination message.</summary>
    private const int LongestResult = 4000;

    /// <param name="log">Receives the progress, which the command reads from the pod's log.</param>
    public static async Task RunAsync(NodeServices services, TextWriter log, CancellationToken cancellationToken)
    {
        var task = NodeTask.TryRead(Path.Combine(TaskDirectory, TaskName)) ?? throw new FileNotFoundException("the pod has no task");
        await using var message = new FileStream("/dev/termination-log", FileMode.Create);

        // The program's files stay readable through descriptors that are opened before the root changes.
        var program = LaunchPrograms.OfThisProcess().ToDictionary(file => file.Key, file => File.OpenHandle(file.Value));
        if (ChangeRoot("/proc/1/root") != 0)
            throw new IOException($"can't enter the host's file system: {Marshal.GetLastPInvokeErrorMessage()}");

        Directory.SetCurrentDirectory("/");
        Environment.SetEnvironmentVariable("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin");
        Environment.SetEnvironmentVariable("SYSTEMD_IGNORE_CHROOT", "1");
        var files = program.ToDictionary(file => file.Key, file => $"/proc/self/fd/{file.Value.DangerousGetHandle()}");
        var result = await new TaskUnit(services).RunAsync(task, files, log.WriteLine, cancellationToken);
        GC.KeepAlive(program);
        await message.WriteAsync(Fitted(result), cancellationToken);
    }

    /// <summary>Serializes a result, and shortens its texts until it fits.</summary>
    internal static byte[] Fitted(NodeResult result)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(result, NodeTaskJson.Default.NodeResult);
        return bytes.Length <= LongestResult
            ? bytes
            : Fitted(
                result with
                {
                    Problem = Shorter(result.Problem),
                    Losses = result.Losses is [_, ..] all ? [Shorter(string.Join("; ", all))!] : null,
                }
            );

        // The end of a problem says in which state the node is.
        static string? Shorter(string? text) =>
            text is { Length: > 100 } ? $"{text[..(text.Length * 3 / 5)]} ... {text[^(text.Length / 5)..]}" : text;
    }

    [LibraryImport("libc", EntryPoint = "chroot", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeRoot(string path);
}
