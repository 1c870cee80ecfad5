using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Versions;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// The node's etcd member. <c>cpctl etcd-launch</c> waits until its predecessor has let go, checks that the data directory is this
/// member's, adds the member's identity and becomes etcd. It comes from the host with its own loader and libraries: etcd's image has none.
/// </summary>
internal static class EtcdManifest
{
    /// <summary>Leadership is moved before a planned stop. A long drain of watches is what would cost writes.</summary>
    public const int GracePeriodSeconds = 2;

    private static string MetricsPort => $"{ComponentPorts.EtcdMetrics}";

    /// <param name="spec">The settings.</param>
    /// <param name="trust">Changes with etcd's authorities, which etcd reads only when it starts.</param>
    /// <param name="facts">
    /// What the agents can carry out: the name of the launcher's loader, and whether there is a directory of credentials.
    /// </param>
    public static string Render(ControlPlaneSpec spec, string? trust, ClusterFacts facts)
    {
        var version = ReleaseVersion.Parse(spec.EtcdVersion);
        var health = EtcdVersionTable.HealthPaths(version);
        return PodManifest.Render(
            new PodDescription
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

                // A large write-ahead log takes minutes to read; and while a successor waits, its predecessor answers here.
                Startup = new(health.Liveness, MetricsPort, Https: false, FailureThreshold: 600, PeriodSeconds: 1),
                Liveness = new(health.Liveness, MetricsPort, Https: false, FailureThreshold: 8, PeriodSeconds: 10),
                GracePeriodSeconds = GracePeriodSeconds,
                HookSeconds = GracefulShutdown.HookSeconds(spec, facts),
                CpuRequest = PodResources.EtcdCpu,
                MemoryRequest = PodResources.EtcdMemory,
            }.With(spec.Etcd)
        );
    }

    /// <summary>In a fixed order, and behind cpctl's own, whose order tells agents whether etcd has to restart.</summary>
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
