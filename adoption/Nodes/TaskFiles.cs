using System.Text.Json;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Sequence;

namespace Cpctl.Adoption.Nodes;

/// <summary>The files through which a task's unit and whoever started it communicate.</summary>
internal static class TaskFiles
{
    /// <summary>Exists until the task has its result.</summary>
    public static string Task(NodePaths paths) => Path.Combine(paths.NodeTaskDirectory, "task.json");

    public static string Result(NodePaths paths) => Path.Combine(paths.NodeTaskDirectory, "result.json");

    /// <summary>The last line of progress.</summary>
    public static string Progress(NodePaths paths) => Path.Combine(paths.RunDirectory, "task.progress");

    /// <summary>The error of a task that keeps failing, and keeps trying.</summary>
    public static string Setback(NodePaths paths) => Path.Combine(paths.NodeTaskDirectory, "setback");

    public static string Program(NodePaths paths) => Path.Combine(paths.NodeTaskDirectory, "bin");

    public static void Write(NodePaths paths, NodeTask task) =>
        AtomicFile.Write(Task(paths), JsonSerializer.SerializeToUtf8Bytes(task, NodeTaskJson.Default.NodeTask), FileModes.Secret);

    public static NodeResult? TryReadResult(NodePaths paths) =>
        RecordFile.TryRead(Result(paths), json => json.Deserialize(NodeTaskJson.Default.NodeResult)!);
}
