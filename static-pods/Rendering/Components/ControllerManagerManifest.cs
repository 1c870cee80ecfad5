using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Credentials;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Rendering.Components;

internal static class ControllerManagerManifest
{
    private static string Port => $"{ComponentPorts.ControllerManager}";

    /// <param name="trust">A hash of the keys and CAs that the component reads only at startup.</param>
    /// <param name="hasCredentials">Whether the pod mounts a separate credentials directory, or reads kubeadm's paths as root.</param>
    public static string Render(ControlPlaneSpec spec, string? trust, bool hasCredentials) =>
        StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Name = StaticPod.ControllerManager.PodName(NodePlaceholders.ComponentRevision),
                Namespace = StaticPod.ControllerManager.Namespace,
                Component = ComponentNames.ControllerManager,
                Revision = NodePlaceholders.ComponentRevision,
                Trust = trust,
                Image = Images.ControllerManager(spec),
                Command = [ComponentNames.ControllerManager, .. Flags(spec, hasCredentials).ToArguments()],
                Mounts = hasCredentials
                    ? [HostMount.Credentials(ComponentNames.ControllerManager)]
                    :
                    [
                        HostMount.File("kubeconfig", NodeFiles.Paths.ControllerManagerKubeconfig),
                        new("pki", NodeFiles.Paths.PkiDirectory),
                        // Mount the signing certificate and key as single files, because their directory also holds the other CAs' keys.
                        HostMount.File("signing-certificate", NodeFiles.Paths.ClusterSigningCertificate),
                        HostMount.File("signing-key", NodeFiles.Paths.ClusterSigningKey),
                    ],
                User = hasCredentials ? ComponentUserIds.ControllerManager : ComponentUserIds.Root,
                Startup = new("/healthz", Port, Https: true, FailureThreshold: 120, PeriodSeconds: 1),
                Liveness = new("/healthz", Port, Https: true, FailureThreshold: 8, PeriodSeconds: 10),
                GracePeriodSeconds = 10,
                CpuRequest = "50m",
                MemoryRequest = "64Mi",
            }.With(spec.ControllerManager)
        );

    private static FlagSet Flags(ControlPlaneSpec spec, bool hasCredentials)
    {
        var flags = new FlagSet(KubernetesVersionTable.FixedFlags(ComponentNames.ControllerManager, ReleaseVersion.Parse(spec.Version)))
        {
            ["allocate-node-cidrs"] = "true",
            ["authentication-kubeconfig"] = NodeFiles.Paths.ControllerManagerKubeconfig,
            ["authorization-kubeconfig"] = NodeFiles.Paths.ControllerManagerKubeconfig,
            ["bind-address"] = "127.0.0.1",
            ["client-ca-file"] = NodeFiles.ClusterAuthority,
            ["cluster-cidr"] = spec.Networking.PodSubnet,
            ["cluster-name"] = spec.ClusterName,
            ["cluster-signing-cert-file"] = hasCredentials ? NodeFiles.Pki("cluster-ca.crt") : NodeFiles.Paths.ClusterSigningCertificate,
            ["cluster-signing-duration"] = spec.Certificates.LeafValidity,
            ["cluster-signing-key-file"] = hasCredentials ? NodeFiles.Pki("cluster-ca.key") : NodeFiles.Paths.ClusterSigningKey,

            // tokencleaner removes expired join tokens. bootstrapsigner stays off, because joining nodes verify the CA's hash instead.
            ["controllers"] = "*,tokencleaner",
            ["kubeconfig"] = NodeFiles.Paths.ControllerManagerKubeconfig,
            ["leader-elect"] = "true",
            ["profiling"] = "false",
            ["requestheader-client-ca-file"] = NodeFiles.Pki("front-proxy-ca.crt"),
            ["root-ca-file"] = NodeFiles.ClusterAuthority,
            ["service-account-private-key-file"] = NodeFiles.Pki("sa.key"),
            ["service-cluster-ip-range"] = spec.Networking.ServiceSubnet,
            ["use-service-account-credentials"] = "true",
        };

        // With an external signer, omit the signing key: API servers would reject its tokens. Legacy token Secrets then stay empty.
        if (spec.ApiServer.ServiceAccountSigningEndpoint is not null)
            flags.Remove("service-account-private-key-file");

        FeatureGates.AddTo(flags, spec);
        if (hasCredentials)
            ServingCertificateFlags.AddTo(flags, "controller-manager", spec.ControllerManager.ExtraArgs);
        return flags.Override(spec.ControllerManager.ExtraArgs);
    }
}
