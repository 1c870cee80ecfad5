namespace Cpctl.NodeLocal.Cri;

/// <summary>
/// The parts of the node's container runtime that cpctl needs. Every call throws <see cref="CriException"/> if the runtime is unreachable
/// or returns an error. Lookups of missing objects return null or an empty list.
/// </summary>
public interface ICri
{
    Task<CriVersion> VersionAsync(CancellationToken cancellationToken);

    /// <summary>Sandboxes (running and ended) whose labels hold all of <paramref name="labels"/>; all when null.</summary>
    Task<IReadOnlyList<CriSandbox>> ListSandboxesAsync(IReadOnlyDictionary<string, string>? labels, CancellationToken cancellationToken);

    Task<CriSandbox?> TryGetSandboxAsync(string id, CancellationToken cancellationToken);

    /// <summary>
    /// Lists the running and exited containers that have all the given labels, in one sandbox or, if the id is null, in all sandboxes.
    /// </summary>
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

    /// <summary>Looks up an image on the node; null if the node does not have it.</summary>
    Task<CriImage?> TryGetImageAsync(string image, CancellationToken cancellationToken);

    Task<IReadOnlyList<CriImage>> ListImagesAsync(CancellationToken cancellationToken);

    /// <summary>Pulls the image and returns its reference.</summary>
    /// <param name="image">Its name, with tag or digest.</param>
    /// <param name="credentials">The registry credentials; if null, the runtime uses those in its own configuration.</param>
    Task<string> PullImageAsync(string image, RegistryCredentials? credentials, CancellationToken cancellationToken);

    Task<ReportedRuntimeConfig> SettingsAsync(CancellationToken cancellationToken);
}

/// <param name="SizeBytes">The image's size as stored on the node.</param>
public sealed record CriImage(string Id, IReadOnlyList<string> Tags, IReadOnlyList<string> Digests, ulong SizeBytes);

/// <summary>The name and versions that the runtime reports, e.g. containerd 1.6.20 with CRI v1.</summary>
public sealed record CriVersion(string RuntimeName, string RuntimeVersion, string ApiVersion)
{
    /// <summary>Whether this is containerd before 2.0, which does not report its cgroup driver to the kubelet.</summary>
    public bool IsContainerd1 => RuntimeName == "containerd" && RuntimeVersion.TrimStart('v').StartsWith("1.", StringComparison.Ordinal);
}
