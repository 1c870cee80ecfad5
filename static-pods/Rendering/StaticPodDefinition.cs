using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>The properties that differ between static pods; <see cref="StaticPodManifestRenderer"/> renders them as a manifest.</summary>
internal sealed record StaticPodDefinition
{
    public required string Name { get; init; }

    public required string Namespace { get; init; }

    public required string Component { get; init; }

    /// <summary>The container's name; null uses the component's name.</summary>
    public string? Container { get; init; }

    /// <summary>Replaces the standard labels of a control-plane component; null to use the standard ones.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>The value of the label cpctl.dev/revision; null for a pod that belongs to no revision.</summary>
    public string? Revision { get; init; }

    /// <summary>A hash that changes when the pod must restart to load new keys or CAs; null until a key is rotated.</summary>
    public string? Trust { get; init; }

    /// <summary>An <see cref="AgentCapabilities"/> value that takes effect only in a new pod. It is set as a label to force one.</summary>
    public string? AgentFeature { get; init; }

    public required string Image { get; init; }

    public required IReadOnlyList<string> Command { get; init; }

    public IReadOnlyList<HostMount> Mounts { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Environment { get; init; } = [];

    public HttpProbe? Startup { get; init; }

    public HttpProbe? Liveness { get; init; }

    public HttpProbe? Readiness { get; init; }

    public required int GracePeriodSeconds { get; init; }

    /// <summary>
    /// How long the pod's preStop hook may wait at a node shutdown (<see cref="GracefulShutdown.HookSeconds"/>); null for a pod without the
    /// hook.
    /// </summary>
    public int? HookSeconds { get; init; }

    /// <summary>If set, the pod runs once, without priority, for at most this long. If null, the kubelet keeps it running.</summary>
    public int? DeadlineSeconds { get; init; }

    /// <summary>The container's CPU or memory request; null for none.</summary>
    public required string? CpuRequest { get; init; }

    /// <inheritdoc cref="CpuRequest"/>
    public required string? MemoryRequest { get; init; }

    /// <summary>Linux capabilities to add. All others are dropped unless <see cref="KeepsDefaultCapabilities"/> is set.</summary>
    public IReadOnlyList<string> Capabilities { get; init; } = [];

    public bool KeepsDefaultCapabilities { get; init; }

    /// <summary>The user and group id to run as; 0 keeps the image's user, which is root.</summary>
    public int User { get; init; }
}

/// <summary>An HTTP probe against a port of the node's loopback, unless <paramref name="Host"/> says otherwise.</summary>
/// <param name="Path">Path and query.</param>
/// <param name="Port">A number, or the placeholder for one.</param>
/// <param name="Https">Whether to use HTTPS; the kubelet does not verify the certificate.</param>
/// <param name="FailureThreshold">Failures in a row until the probe counts as failed.</param>
/// <param name="PeriodSeconds">Time between two probes.</param>
/// <param name="TimeoutSeconds">The timeout of one probe.</param>
internal sealed record HttpProbe(
    string Path,
    string Port,
    bool Https,
    int FailureThreshold,
    int PeriodSeconds,
    int TimeoutSeconds = 15,
    string Host = "127.0.0.1"
);

/// <summary>A hostPath volume of a static pod, mounted at the same path by default.</summary>
/// <param name="Path">On the host and in the container.</param>
/// <param name="Type">A hostPath type such as Directory, DirectoryOrCreate, File.</param>
/// <param name="ReadOnly">False when the component writes there.</param>
/// <param name="FollowsHost">Whether mounts and unmounts below the path propagate from the host into the pod.</param>
internal sealed record HostMount(string Name, string Path, string Type = "Directory", bool ReadOnly = true, bool FollowsHost = false)
{
    /// <summary>The mount point in the container, if it differs from the host path.</summary>
    public string? SeenAs { get; init; }

    /// <summary>
    /// Mounts the component's own keys and certificates over /etc/kubernetes, so that flags and kubeconfigs use the same paths as on the
    /// host.
    /// </summary>
    public static HostMount Credentials(string component) =>
        new("credentials", NodeFiles.Paths.Credentials(component)) { SeenAs = NodeFiles.Paths.KubernetesDirectory };

    /// <summary>
    /// Mounts the socket directories of KMS plugins. They are created if missing, because a plugin may start after the pod at boot.
    /// </summary>
    /// <param name="endpoints">The plugins' socket addresses, in the format of <see cref="KmsEndpoint"/>.</param>
    public static IEnumerable<HostMount> KmsPlugins(IEnumerable<string> endpoints) =>
        endpoints
            .Select(KmsEndpoint.Directory)
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal)
            .Select((directory, i) => new HostMount($"kms-{i + 1}", directory, "DirectoryOrCreate"));

    /// <summary>Mounts the external signer's socket directory, unless it is already mounted for a KMS plugin.</summary>
    /// <param name="socket">The external signer's socket; null if cpctl's own key signs tokens.</param>
    /// <param name="kmsEndpoints">The socket addresses of the KMS plugins.</param>
    public static IEnumerable<HostMount> TokenSigner(string? socket, IEnumerable<string> kmsEndpoints) =>
        System.IO.Path.GetDirectoryName(socket) is { } directory
        && !kmsEndpoints.Select(KmsEndpoint.Directory).Contains(directory, StringComparer.Ordinal)
            ? [new("token-signer", directory, "DirectoryOrCreate")]
            : [];

    public static HostMount Writable(string name, string path, string type = "DirectoryOrCreate") => new(name, path, type, ReadOnly: false);

    public static HostMount File(string name, string path) => new(name, path, "File");
}
