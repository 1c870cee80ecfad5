using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cpctl.NodeLocal.Jobs;

/// <param name="Arguments">The command line, with the node's paths in place of the workstation's.</param>
/// <param name="IsTerminal">Whether somebody can answer questions.</param>
/// <param name="Continues">Whether the command continues while no workstation is attached.</param>
/// <param name="HasResult">Whether the command may create a file for the workstation in <see cref="RemoteJobPaths.Results"/>.</param>
/// <param name="TimeZone">The id of the workstation's time zone, in which the user has written times.</param>
/// <param name="UtcOffset">The zone's current offset, for a node that does not know the id.</param>
public sealed record RemoteJobRequest(
    IReadOnlyList<string> Arguments,
    bool IsTerminal,
    bool Continues,
    bool HasResult,
    string TimeZone,
    TimeSpan UtcOffset
);

/// <summary>Runs a command line in this process, and returns its exit code.</summary>
public delegate Task<int> JobCommand(RemoteJobRequest request, CommandStdStreams streams, CancellationToken cancellationToken);

/// <summary>What a job tells each workstation that attaches.</summary>
/// <param name="Directory">The job's <see cref="RemoteJobPaths.Work"/>.</param>
/// <param name="StartedAt">When the command began; null if the job still waits for one.</param>
public sealed record JobGreeting(string Directory, DateTimeOffset? StartedAt);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(RemoteJobRequest))]
[JsonSerializable(typeof(JobGreeting))]
public sealed partial class RemoteJobJson : JsonSerializerContext;
