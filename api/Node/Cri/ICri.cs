namespace Cpctl.Api.Node.Cri;

/// <summary>
/// The node's container runtime, as far as cpctl needs it. Every call throws <see cref="CriException"/> when the runtime
/// can't be reached or refuses; things that do not exist are null or nothing.
/// </summary>
public interface ICri
{
    Task<CriVersion> VersionAsync(CancellationToken cancellationToken);

    /// <summary>Sandboxes (running and ended) whose labels hold all of <paramref name="labels"/>; all when null.</summary>
    Task<IReadOnlyList<CriSandbox>> ListSandboxesAsync(IReadOnlyDictionary<string, string>? labels, CancellationToken cancellationToken);

    Task<CriSandbox?> TryGetSandboxAsync(string id, CancellationToken cancellationToken);

    /// <summary>Containers (running and ended) of one sandbox, or of all when null, filtered by labels as above.</summary>
    Task<IReadOnlyList<CriContainer>> ListContainersAsync(
        string? sandboxId,
        IReadOnlyDictionary<string, string>? labels,
        CancellationToken cancellationToken
    );

    Task<CriContainerStatus?> TryGetContainerAsync(string id, CancellationToken cancellationToken);

    /// <summary>
    /// Asks the container to stop and kills it after <paramref name="grace"/>. A container that is gone counts as stopped.
    /// </summary>
    Task StopContainerAsync(string id, TimeSpan grace, CancellationToken cancellationToken);

    /// <summary>Removes a container that has ended. One that is gone counts as removed.</summary>
    Task RemoveContainerAsync(string id, CancellationToken cancellationToken);

    Task StopSandboxAsync(string id, CancellationToken cancellationToken);

    Task RemoveSandboxAsync(string id, CancellationToken cancellationToken);

    /// <summary>The image as present on the node, or null.</summary>
    Task<CriImage?> TryGetImageAsync(string image, CancellationToken cancellationToken);

    Task<IReadOnlyList<CriImage>> ListImagesAsync(CancellationToken cancellationToken);

    /// <summary>Pulls the image and returns its reference.</summary>
    /// <param name="image">Its name, with tag or digest.</param>
    /// <param name="credentials">For its registry; without any the runtime takes those of its own configuration.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    Task<string> PullImageAsync(string image, RegistryCredentials? credentials, CancellationToken cancellationToken);

    /// <summary>How the runtime is configured, as far as it tells.</summary>
    Task<CriSettings> SettingsAsync(CancellationToken cancellationToken);
}

/// <param name="SizeBytes">As stored on the node.</param>
public sealed record CriImage(string Id, IReadOnlyList<string> Tags, IReadOnlyList<string> Digests, ulong SizeBytes);

/// <summary>The runtime's own account of itself, e.g. containerd 1.6.20 speaking v1.</summary>
public sealed record CriVersion(string RuntimeName, string RuntimeVersion, string ApiVersion)
{
    /// <summary>containerd before 2.0, which does not tell the kubelet its cgroup driver.</summary>
    public bool IsContainerd1 => RuntimeName == "containerd" && RuntimeVersion.TrimStart('v').StartsWith("1.", StringComparison.Ordinal);
}
