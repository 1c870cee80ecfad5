using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Credentials;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Rendering.Components;

internal static class SchedulerManifest
{
    private static string Port => $"{ComponentPorts.Scheduler}";

    private static string ConfigDirectory => NodeFiles.ConfigDirectory(ComponentNames.Scheduler);

    public static string ConfigPath => Path.Combine(ConfigDirectory, "config.yaml");

    /// <param name="trust">A hash of the cluster's CAs, which the scheduler reads from its kubeconfig only at startup.</param>
    /// <param name="hasCredentials">Whether the pod mounts a separate credentials directory, or reads kubeadm's paths as root.</param>
    public static string Render(ControlPlaneSpec spec, string? trust, bool hasCredentials) =>
        StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Trust = trust,
                Name = StaticPod.Scheduler.PodName(NodePlaceholders.ComponentRevision),
                Namespace = StaticPod.Scheduler.Namespace,
                Component = ComponentNames.Scheduler,
                Revision = NodePlaceholders.ComponentRevision,
                Image = Images.Scheduler(spec),
                Command = [ComponentNames.Scheduler, .. Flags(spec, hasCredentials).ToArguments()],
                Mounts =
                [
                    new("config", ConfigDirectory),
                    .. hasCredentials
                        ? [HostMount.Credentials(ComponentNames.Scheduler)]
                        : new[]
                        {
                            HostMount.File("kubeconfig", NodeFiles.Paths.SchedulerKubeconfig),
                            new("pki", NodeFiles.Paths.PkiDirectory),
                        },
                ],
                User = hasCredentials ? ComponentUserIds.Scheduler : ComponentUserIds.Root,
                Startup = new("/healthz", Port, Https: true, FailureThreshold: 120, PeriodSeconds: 1),
                Liveness = new("/healthz", Port, Https: true, FailureThreshold: 8, PeriodSeconds: 10),
                GracePeriodSeconds = 10,
                CpuRequest = "50m",
                MemoryRequest = "32Mi",
            }.With(spec.Scheduler)
        );

    private static FlagSet Flags(ControlPlaneSpec spec, bool hasCredentials)
    {
        var flags = new FlagSet(KubernetesVersionTable.FixedFlags(ComponentNames.Scheduler, ReleaseVersion.Parse(spec.Version)))
        {
            ["authentication-kubeconfig"] = NodeFiles.Paths.SchedulerKubeconfig,
            ["authorization-kubeconfig"] = NodeFiles.Paths.SchedulerKubeconfig,
            ["bind-address"] = "127.0.0.1",
            ["client-ca-file"] = NodeFiles.ClusterAuthority,
            ["config"] = ConfigPath,
            ["requestheader-client-ca-file"] = NodeFiles.Pki("front-proxy-ca.crt"),
        };
        FeatureGates.AddTo(flags, spec);
        if (hasCredentials)
            ServingCertificateFlags.AddTo(flags, "scheduler", spec.Scheduler.ExtraArgs);
        return flags.Override(spec.Scheduler.ExtraArgs);
    }
}
