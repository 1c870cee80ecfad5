using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>What differs between the static pods of a control plane; <see cref="PodManifest"/> makes the manifest of it.</summary>
internal sealed record PodDescription
{
    public required string Name { get; init; }

    public required string Namespace { get; init; }

    public required string Component { get; init; }

    /// <summary>The container's name; the component's when null.</summary>
    public string? Container { get; init; }

    /// <summary>In the place of those by which a component of the control plane is found; null for these.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>The value of the label cpctl.dev/revision; null for a pod that belongs to none.</summary>
    public string? Revision { get; init; }

    /// <summary>Changes when the pod has to start anew to trust what it should; null until a key is rotated.</summary>
    public string? Trust { get; init; }

    public required string Image { get; init; }

    public required IReadOnlyList<string> Command { get; init; }

    public IReadOnlyList<HostMount> Mounts { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Environment { get; init; } = [];

    public HttpProbe? Startup { get; init; }

    public HttpProbe? Liveness { get; init; }

    public HttpProbe? Readiness { get; init; }

    public required int GracePeriodSeconds { get; init; }

    /// <summary>See <see cref="GracefulShutdown.HookSeconds"/>; null for a pod without the hook.</summary>
    public int? HookSeconds { get; init; }

    /// <summary>It runs once, without priority, and no longer than this; null for one that the kubelet keeps running.</summary>
    public int? DeadlineSeconds { get; init; }

    /// <summary>Null for nothing.</summary>
    public required string? CpuRequest { get; init; }

    /// <inheritdoc cref="CpuRequest"/>
    public required string? MemoryRequest { get; init; }

    /// <summary>
    /// Capabilities that the container runtime does not give by itself; all others are dropped unless
    /// <see cref="KeepsDefaultCapabilities"/>.
    /// </summary>
    public IReadOnlyList<string> Capabilities { get; init; } = [];

    public bool KeepsDefaultCapabilities { get; init; }

    /// <summary>The number of the user and group it runs as; root's, 0, is that of its image.</summary>
    public int User { get; init; }

    public bool HostPid { get; init; }
}

/// <summary>An HTTP probe against a port of the node's loopback, unless <paramref name="Host"/> says otherwise.</summary>
/// <param name="Path">Path and query.</param>
/// <param name="Port">A number, or the placeholder for one.</param>
/// <param name="Https">The kubelet does not check the certificate.</param>
/// <param name="FailureThreshold">Failures in a row until the probe counts as failed.</param>
/// <param name="PeriodSeconds">Time between two probes.</param>
/// <param name="TimeoutSeconds">How long one may take.</param>
/// <param name="Host">Where to probe.</param>
internal sealed record HttpProbe(
    string Path,
    string Port,
    bool Https,
    int FailureThreshold,
    int PeriodSeconds,
    int TimeoutSeconds = 15,
    string Host = "127.0.0.1"
);

/// <summary>A path of the host, mounted into a static pod, under the same path unless it says otherwise.</summary>
/// <param name="Name">The volume's name.</param>
/// <param name="Path">On the host and in the container.</param>
/// <param name="Type">A hostPath type such as Directory, DirectoryOrCreate, File.</param>
/// <param name="ReadOnly">False when the component writes there.</param>
/// <param name="FollowsHost">True when mounts that the host makes below it later must appear, and vanish, in the pod too.</param>
internal sealed record HostMount(string Name, string Path, string Type = "Directory", bool ReadOnly = true, bool FollowsHost = false)
{
    /// <summary>Where the container sees it, if not under the same path.</summary>
    public string? SeenAs { get; init; }

    /// <summary>
    /// What the component reads of keys and certificates, in the place of everything below /etc/kubernetes: flags and kubeconfigs name the
    /// same paths as on the host.
    /// </summary>
    public static HostMount Credentials(string component) =>
        new("credentials", NodeFiles.Paths.Credentials(component)) { SeenAs = NodeFiles.Paths.KubernetesDirectory };

    /// <summary>
    /// The directories of KMS plugins' sockets. Made when they are missing: a plugin may start after the pod, as when the node boots.
    /// </summary>
    /// <param name="endpoints">As in <see cref="KmsEndpoint"/>.</param>
    public static IEnumerable<HostMount> KmsPlugins(IEnumerable<string> endpoints) =>
        endpoints
            .Select(KmsEndpoint.Directory)
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal)
            .Select((directory, i) => new HostMount($"kms-{i + 1}", directory, "DirectoryOrCreate"));

    /// <summary>The directory of the external signer's socket, unless a KMS plugin's is the same.</summary>
    /// <param name="socket">Null when a key of cpctl's signs.</param>
    /// <param name="kmsEndpoints">As for <see cref="KmsPlugins"/>.</param>
    public static IEnumerable<HostMount> TokenSigner(string? socket, IEnumerable<string> kmsEndpoints) =>
        System.IO.Path.GetDirectoryName(socket) is { } directory
        && !kmsEndpoints.Select(KmsEndpoint.Directory).Contains(directory, StringComparer.Ordinal)
            ? [new("token-signer", directory, "DirectoryOrCreate")]
            : [];

    public static HostMount Writable(string name, string path, string type = "DirectoryOrCreate") => new(name, path, type, ReadOnly: false);

    public static HostMount File(string name, string path) => new(name, path, "File");
}
