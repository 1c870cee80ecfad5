using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Versions;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// Renders the pod of the node's etcd member. <c>cpctl etcd-launch</c> waits for the previous etcd to exit, checks that the data directory
/// belongs to this member, adds the member's identity and execs etcd. The launcher is mounted from the host with its own loader and
/// libraries, because etcd's image has none.
/// </summary>
public static class EtcdManifest
{
    /// <summary>
    /// The termination grace period of etcd's pod. It can be short, because etcd's leadership is transferred before a planned stop. It must
    /// be short, because writes would fail while a stopping etcd drains its watches.
    /// </summary>
    public const int GracePeriodSeconds = 2;

    private static string MetricsPort => $"{ComponentPorts.EtcdMetrics}";

    /// <param name="trust">A hash of etcd's CAs, which etcd reads only at startup.</param>
    /// <param name="facts">The agents' capabilities, which select the loader's name and the credentials mount.</param>
    public static string Render(ControlPlaneSpec spec, string? trust, ClusterRenderInputs facts)
    {
        var version = ReleaseVersion.Parse(spec.EtcdVersion);
        var health = EtcdVersionTable.HealthPaths(version);
        return StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Name = StaticPod.Etcd.PodName(NodePlaceholders.ComponentRevision),
                Namespace = StaticPod.Etcd.Namespace,
                Component = ComponentNames.Etcd,
                Revision = NodePlaceholders.ComponentRevision,
                Trust = trust,
                Image = Images.Etcd(spec),
                Command =
                [
                    .. Launcher(facts.EtcdLoaderName),
                    "--",
                    "etcd",
                    .. Flags(spec, version).Where(flag => !IsGiven(flag, spec.Etcd.ExtraArgs)),
                    .. Extra(spec.Etcd.ExtraArgs),
                ],
                Mounts =
                [
                    new("bin", NodeFiles.Paths.BinDirectory),
                    HostMount.Writable("data", NodeFiles.Paths.EtcdDataDirectory),
                    new("identity", Path.GetDirectoryName(NodeFiles.Paths.MembershipFile)!),
                    facts.HasComponentCredentials
                        ? HostMount.Credentials(ComponentNames.Etcd)
                        : new("pki", NodeFiles.Paths.EtcdPkiDirectory),
                ],

                // A large WAL takes minutes to replay. While a new pod waits to start its etcd, the old pod's etcd answers these probes.
                Startup = new(health.Liveness, MetricsPort, Https: false, FailureThreshold: 600, PeriodSeconds: 1),
                Liveness = new(health.Liveness, MetricsPort, Https: false, FailureThreshold: 8, PeriodSeconds: 10),
                GracePeriodSeconds = GracePeriodSeconds,
                HookSeconds = GracefulShutdown.HookSeconds(spec, facts),
                CpuRequest = PodResources.EtcdCpu,
                MemoryRequest = PodResources.EtcdMemory,
            }.With(spec.Etcd)
        );
    }

    /// <summary>
    /// The user's flags, sorted. They follow cpctl's own flags, whose order must stay stable because agents compare it to decide whether
    /// etcd must restart.
    /// </summary>
    private static IEnumerable<string> Extra(IReadOnlyDictionary<string, string> flags) =>
        flags.OrderBy(flag => flag.Key, StringComparer.Ordinal).Select(flag => $"--{flag.Key}={flag.Value}");

    private static bool IsGiven(string flag, IReadOnlyDictionary<string, string> flags) =>
        flags.ContainsKey(flag.Split('=')[0].TrimStart('-'));

    private static IReadOnlyList<string> Launcher(string loader) =>
        [
            Path.Combine(NodeFiles.Paths.BinDirectory, loader),
            "--library-path",
            Path.Combine(NodeFiles.Paths.BinDirectory, "lib"),
            Path.Combine(NodeFiles.Paths.BinDirectory, "cpctl"),
            "etcd-launch",
            $"--data-dir={NodeFiles.Paths.EtcdDataDirectory}",
            $"--identity={NodeFiles.Paths.MembershipFile}",
            $"--wait-ports={ComponentPorts.EtcdClients},{ComponentPorts.EtcdPeers},{MetricsPort}",
        ];

    private static IEnumerable<string> Flags(ControlPlaneSpec spec, ReleaseVersion version) =>
        [
            $"--advertise-client-urls=https://{NodePlaceholders.NodeUrlHost}:{ComponentPorts.EtcdClients}",
            $"--cert-file={NodeFiles.EtcdPki("server.crt")}",
            "--client-cert-auth=true",
            $"--key-file={NodeFiles.EtcdPki("server.key")}",
            $"--listen-client-urls=https://127.0.0.1:{ComponentPorts.EtcdClients},"
                + $"https://{NodePlaceholders.NodeUrlHost}:{ComponentPorts.EtcdClients}",
            $"--listen-metrics-urls=http://127.0.0.1:{MetricsPort}",
            $"--listen-peer-urls=https://{NodePlaceholders.NodeUrlHost}:{ComponentPorts.EtcdPeers}",
            $"--peer-cert-file={NodeFiles.EtcdPki("peer.crt")}",
            "--peer-client-cert-auth=true",
            $"--peer-key-file={NodeFiles.EtcdPki("peer.key")}",
            $"--peer-trusted-ca-file={NodeFiles.EtcdPki("ca.crt")}",
            $"--trusted-ca-file={NodeFiles.EtcdPki("ca.crt")}",
            .. EtcdFlags.For(version, spec.Etcd),
        ];
}
