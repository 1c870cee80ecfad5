using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>Renders the pod of cpctl's agent, which manages a whole control-plane node, or a worker's kubelet and certificates.</summary>
internal static class AgentManifest
{
    private const string RootHome = "/root";

    private static string HealthPort => $"{ComponentPorts.Agent}";

    public static string Render(ControlPlaneSpec spec, ClusterRenderInputs facts, NodeRole role)
    {
        var name = StaticPod.Agent.PodName(NodePlaceholders.ComponentRevision);
        return StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Name = name,
                Namespace = StaticPod.Agent.Namespace,
                Component = ComponentNames.Agent,
                Revision = NodePlaceholders.ComponentRevision,
                Image = Images.Cpctl(spec, facts),
                Command = [ComponentNames.CpctlPath, "agent"],
                Environment =
                [
                    new("CPCTL_NODE_NAME", NodePlaceholders.NodeName),
                    // Pass the pod's name to the agent, because the old and the new agent's pods overlap during a replacement.
                    new("CPCTL_POD_NAME", name),
                    .. MemoryTuningEnv.Environment,
                    .. UsesAwsProfile(spec, role) ? [new("HOME", RootHome)] : Array.Empty<KeyValuePair<string, string>>(),
                ],
                Mounts = [.. Mounts(spec, facts, role)],

                // A new agent waits for the old one to exit; until then the old one answers these probes.
                Liveness = new("/healthz", HealthPort, Https: false, FailureThreshold: 6, PeriodSeconds: 10),
                Readiness = new("/readyz", HealthPort, Https: false, FailureThreshold: 3, PeriodSeconds: 2),
                GracePeriodSeconds = 10,
                HookSeconds = role == NodeRole.ControlPlane ? GracefulShutdown.HookSeconds(spec, facts) : null,

                // Request little CPU on a worker, because a new agent starts beside the old one and must wait if the node is full. 30m is
                // just above 29m, below which cgroup v2 assigns the lowest possible CPU weight.
                CpuRequest = role == NodeRole.ControlPlane ? "100m" : "30m",
                MemoryRequest = "48Mi",

                Capabilities = Capabilities(spec, facts, role),
                KeepsDefaultCapabilities = !facts.HasComponentCredentials,
            }
        );
    }

    /// <summary>
    /// The Linux capabilities that the agent needs. It reads, chowns and chmods host files of several owners, redirects the API port
    /// and sets the routes of pods. On a control-plane node it sends raw packets to detect another machine with the virtual IP.
    /// </summary>
    private static IReadOnlyList<string> Capabilities(ControlPlaneSpec spec, ClusterRenderInputs facts, NodeRole role) =>
        [
            .. facts.HasComponentCredentials ? ["CHOWN", "DAC_OVERRIDE", "FOWNER"] : Array.Empty<string>(),
            "NET_ADMIN",
            .. role == NodeRole.ControlPlane && spec.VirtualIP is not null ? ["NET_RAW"] : Array.Empty<string>(),
        ];

    private static IEnumerable<HostMount> Mounts(ControlPlaneSpec spec, ClusterRenderInputs facts, NodeRole role)
    {
        yield return HostMount.Writable("kubernetes", NodeFiles.Paths.KubernetesDirectory, "Directory");
        yield return HostMount.Writable("state", NodeFiles.Paths.StateDirectory, "Directory");
        if (role == NodeRole.ControlPlane)
        {
            yield return HostMount.Writable("etcd", NodeFiles.Paths.EtcdDataDirectory);

            // Mount each backup destination's parent directory: a network share that is mounted later becomes visible, and a hung share
            // can't keep the agent from starting.
            var parents = (spec.Backup?.Destinations() ?? []).Select(destination => Path.GetDirectoryName(destination.Directory));
            foreach (var (index, parent) in parents.OfType<string>().Distinct(StringComparer.Ordinal).Index())
            {
                yield return HostMount.Writable(index == 0 ? "backups" : $"backups-{index}", parent) with
                {
                    FollowsHost = true,
                };
            }

            if (UsesAwsProfile(spec, role))
                yield return new HostMount("aws", $"{RootHome}/.aws", "DirectoryOrCreate");

            // Also mount the socket of the spec's KMS plugin, because the agent probes that plugin before any key depends on it.
            foreach (var mount in HostMount.KmsPlugins([.. facts.Keys?.KmsEndpoints ?? [], .. KmsOf(spec)]))
                yield return mount;
        }

        // Pod volumes and containers are mounted below these two directories. FollowsHost propagates the host's unmounts into the agent's
        // container, which would otherwise keep those mounts busy.
        yield return HostMount.Writable("kubelet", NodeFiles.Paths.KubeletDirectory, "Directory") with
        {
            FollowsHost = true,
        };
        yield return HostMount.Writable("containerd", Path.GetDirectoryName(RuntimeSockets.Containerd)!, "Directory") with
        {
            FollowsHost = true,
        };
        yield return HostMount.Writable("registries", NodeFiles.Paths.RegistryHostsDirectory);

        // Mount these even if spec.podNetwork is unset, because the agent must clean the pod network up after the field is removed.
        yield return HostMount.Writable("cni", NodeFiles.Paths.CniConfigDirectory);
        yield return HostMount.Writable("cni-data", NodeFiles.Paths.CniDataDirectory);

        // Mount the kubelet's systemd drop-ins, so that the agent can add the pre-start hook that cpctl's first release did not write.
        yield return HostMount.Writable("kubelet-unit", Path.GetDirectoryName(NodeFiles.Paths.KubeletDropInFile)!);
        yield return HostMount.Writable("run", NodeFiles.Paths.RunDirectory);
        yield return new HostMount("pod-logs", NodeFiles.Paths.PodLogsDirectory, "DirectoryOrCreate");
    }

    /// <summary>
    /// Whether the agent needs root's AWS profile: S3 backups without a Secret use the same profile as root's commands on the node.
    /// </summary>
    private static bool UsesAwsProfile(ControlPlaneSpec spec, NodeRole role) =>
        role == NodeRole.ControlPlane
        && spec.Backup?.Destinations().Any(destination => destination.S3 is { CredentialsSecret: null }) == true;

    private static string[] KmsOf(ControlPlaneSpec spec) => spec.Encryption.Kms is { } kms ? [kms.Endpoint] : [];
}
