using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cpctl.Cluster.History;

/// <summary>One entry in the operation history: what one node, or the whole cluster, did for a period of time.</summary>
/// <param name="Operation">The operation's id, which all history entries of that operation share.</param>
/// <param name="Kind">One of <see cref="OperationHistoryKinds"/>.</param>
/// <param name="Title">Names the operation, as in "revision 4".</param>
/// <param name="Node">The node that performed the step; null for a step of the whole cluster.</param>
public sealed record HistoryEntry(string Operation, string Kind, string Title, string? Node)
{
    /// <summary>The step's name, if the operation has several.</summary>
    public string? Step { get; init; }

    /// <summary>The revision that a rollout applies.</summary>
    public long? Revision { get; init; }

    /// <summary>When the leading operator first saw the activity, by its own clock.</summary>
    public DateTimeOffset From { get; init; }

    /// <summary>When the activity ended; null while it is in progress.</summary>
    public DateTimeOffset? Until { get; init; }

    public bool Failed { get; init; }

    internal bool IsSameAs(HistoryEntry other) => (Operation, Node, Step) == (other.Operation, other.Node, other.Step);
}

/// <summary>The content of the ConfigMap that stores the operation history.</summary>
internal sealed record StoredOperationHistory(int FormatVersion, IReadOnlyList<HistoryEntry> Activities);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(StoredOperationHistory))]
internal sealed partial class HistoryJson : JsonSerializerContext;
