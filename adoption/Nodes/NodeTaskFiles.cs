using System.Text.Json;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Adoption.Nodes;

/// <summary>The files through which a task's systemd unit communicates with the process that started it.</summary>
internal static class NodeTaskFiles
{
    /// <summary>The path of the file that describes the node's adoption or ejection task. It exists until the task has a result.</summary>
    public static string Task(NodePaths paths) => Path.Combine(paths.NodeTaskDirectory, "task.json");

    public static string Result(NodePaths paths) => Path.Combine(paths.NodeTaskDirectory, "result.json");

    public static string Progress(NodePaths paths) => Path.Combine(paths.RunDirectory, "task.progress");

    /// <summary>The file with the last error of a task that is still being retried.</summary>
    public static string LastFailure(NodePaths paths) => Path.Combine(paths.NodeTaskDirectory, "setback");

    public static string Program(NodePaths paths) => Path.Combine(paths.NodeTaskDirectory, "bin");

    public static void Write(NodePaths paths, NodeTask task) =>
        AtomicFile.Write(Task(paths), JsonSerializer.SerializeToUtf8Bytes(task, NodeTaskJson.Default.NodeTask), FileModes.Secret);

    public static NodeTaskResult? TryReadResult(NodePaths paths) =>
        ResumeSettingsFile.TryRead(Result(paths), json => json.Deserialize(NodeTaskJson.Default.NodeTaskResult)!);
}
