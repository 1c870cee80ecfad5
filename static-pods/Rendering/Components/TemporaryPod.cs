namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// A static pod that runs a program once beside the control plane. It has no resource requests and no priority, so it is evicted first
/// under memory pressure and yields the CPU to other pods.
/// </summary>
public sealed record TemporaryPod
{
    public required string Name { get; init; }

    public required string Container { get; init; }

    /// <summary>The pod's only labels, so that selectors for control-plane components never match it.</summary>
    public required IReadOnlyDictionary<string, string> Labels { get; init; }

    public required string Image { get; init; }

    /// <summary>The program and its flags.</summary>
    public required IReadOnlyList<string> Command { get; init; }

    /// <summary>The Linux capabilities that the program needs.</summary>
    public required IReadOnlyList<string> Capabilities { get; init; }

    /// <summary>Host directories and their writable mount points in the container.</summary>
    public required IReadOnlyList<(string OnNode, string Seen)> Directories { get; init; }

    /// <summary>The time after which the kubelet kills the pod if it still runs.</summary>
    public required int DeadlineSeconds { get; init; }

    public string Manifest() =>
        StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Name = Name,
                Namespace = StaticPod.Etcd.Namespace,
                Component = Container,
                Labels = Labels,
                Image = Image,
                Command = Command,
                Capabilities = Capabilities,
                Mounts =
                [
                    .. Directories.Select(
                        (one, i) => HostMount.Writable($"directory-{i + 1}", one.OnNode, "Directory") with { SeenAs = one.Seen }
                    ),
                ],
                GracePeriodSeconds = 1,
                DeadlineSeconds = DeadlineSeconds,
                CpuRequest = null,
                MemoryRequest = null,
            }
        );
}
