using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// The static pod of a temporary etcd, which runs apart from the node's regular member during an installation or a recovery.
/// </summary>
public sealed record TemporaryEtcdPod
{
    public required string Name { get; init; }

    public required string Image { get; init; }

    /// <summary>The program and its flags.</summary>
    public required IReadOnlyList<string> Command { get; init; }

    /// <summary>The absolute path of etcd's data directory, the same on the node and in the container.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>
    /// If true, the kubelet creates the data directory. If false, the pod does not start without it, because etcd would create an empty
    /// cluster.
    /// </summary>
    public bool BeginsEmpty { get; init; }

    /// <summary>Where etcd's keys and certificates are on the node.</summary>
    public required string CredentialsOnNode { get; init; }

    /// <summary>Where the keys and certificates are mounted in the container.</summary>
    public required string Credentials { get; init; }

    public required int GracePeriodSeconds { get; init; }

    public string Manifest() =>
        StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Name = Name,
                Namespace = StaticPod.Etcd.Namespace,
                Component = Name,
                Container = ComponentNames.Etcd,
                Image = Image,
                Command = Command,
                Mounts =
                [
                    HostMount.Writable("data", DataDirectory, BeginsEmpty ? "DirectoryOrCreate" : "Directory"),
                    new("credentials", CredentialsOnNode) { SeenAs = Credentials },
                ],
                GracePeriodSeconds = GracePeriodSeconds,
                CpuRequest = PodResources.EtcdCpu,
                MemoryRequest = PodResources.EtcdMemory,
            }
        );
}
