using System.Text.Json;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// The program of the privileged pod through which a task reaches another node without a login. It enters the host's file system, runs the
/// task there, and leaves the result as the container's termination message.
/// </summary>
public static class TaskPodProgram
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
        using var host = new HostChroot(CpctlHostInstaller.OfThisProcess());
        var result = await new NodeTaskSystemdUnit(services).RunAsync(task, host.Files, log.WriteLine, cancellationToken);
        await message.WriteAsync(SerializeToFit(result), cancellationToken);
    }

    /// <summary>Serializes a result, and shortens its texts until it fits into a termination message.</summary>
    internal static byte[] SerializeToFit(NodeTaskResult result)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(result, NodeTaskJson.Default.NodeTaskResult);
        return bytes.Length <= LongestResult
            ? bytes
            : SerializeToFit(
                result with
                {
                    Problem = Shorter(result.Problem),
                    Losses = result.Losses is [_, ..] all ? [Shorter(string.Join("; ", all))!] : null,
                }
            );

        // Shortens a message but keeps its end, because the end says which state the node is in.
        static string? Shorter(string? text) =>
            text is { Length: > 100 } ? $"{text[..(text.Length * 3 / 5)]} ... {text[^(text.Length / 5)..]}" : text;
    }
}
