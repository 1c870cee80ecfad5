namespace Cpctl.NodeLocal.Cri;

/// <summary>A container as listed; <see cref="ICri.TryGetContainerAsync"/> returns the details.</summary>
/// <param name="Attempt">The kubelet's restart count.</param>
public sealed record CriContainer(
    string Id,
    string SandboxId,
    string Name,
    int Attempt,
    string Image,
    string ImageRef,
    CriContainerState State,
    DateTimeOffset CreatedAt,
    IReadOnlyDictionary<string, string> Labels,
    IReadOnlyDictionary<string, string> Annotations
);

public enum CriContainerState
{
    Created,
    Running,
    Exited,
    Unknown,
}

/// <summary>The detailed status of one container, as the container runtime reports it.</summary>
/// <param name="Attempt">The kubelet's restart count.</param>
/// <param name="StartedAt">Null when it never started.</param>
/// <param name="FinishedAt">Null while it runs.</param>
/// <param name="ExitCode">Meaningful when exited.</param>
/// <param name="Reason">E.g. Completed, Error, OOMKilled.</param>
/// <param name="LogPath">The log file on the node; see <see cref="ContainerLog"/>.</param>
public sealed record CriContainerStatus(
    string Id,
    string Name,
    int Attempt,
    CriContainerState State,
    DateTimeOffset CreatedAt,
    DateTimeOffset? StartedAt,
    DateTimeOffset? FinishedAt,
    int ExitCode,
    string Image,
    string ImageRef,
    string Reason,
    string Message,
    string LogPath,
    IReadOnlyDictionary<string, string> Labels,
    IReadOnlyDictionary<string, string> Annotations
);
