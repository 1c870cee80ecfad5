namespace Cpctl.NodeLocal.Cri;

/// <summary>
/// The configuration that a container runtime reports. CRI has no fields for it; containerd includes it in its verbose status.
/// </summary>
public sealed record ReportedRuntimeConfig
{
    /// <summary>The image of pod sandboxes; null if not reported (containerd reports it up to 1.7).</summary>
    public string? SandboxImage { get; init; }

    /// <summary>True for the systemd cgroup driver, false for cgroupfs; null if not reported.</summary>
    public bool? UsesSystemdCgroups { get; init; }

    /// <summary>
    /// The default runtime's name, such as runc, if it has no configured type; otherwise null. No pod can start without that type.
    /// </summary>
    public string? RuntimeWithoutType { get; init; }

    public bool UsesSELinux { get; init; }

    /// <summary>The directories of CNI plugin binaries; empty if not reported.</summary>
    public IReadOnlyList<string> NetworkPluginDirectories { get; init; } = [];

    /// <summary>Whether the runtime reads registry mirrors and certificates from /etc/containerd/certs.d; null if not reported.</summary>
    public bool? ReadsRegistryHosts { get; init; }
}
