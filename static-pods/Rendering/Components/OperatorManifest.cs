using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>Renders the pod of cpctl's operator, which runs on every control-plane node with leader election.</summary>
internal static class OperatorManifest
{
    private static string HealthPort => $"{ComponentPorts.Operator}";

    public static string Render(ControlPlaneSpec spec, ClusterRenderInputs facts) =>
        StaticPodManifestRenderer.Render(
            new StaticPodDefinition
            {
                Name = StaticPod.Operator.PodName(NodePlaceholders.ComponentRevision),
                Namespace = StaticPod.Operator.Namespace,
                Component = ComponentNames.Operator,
                Revision = NodePlaceholders.ComponentRevision,
                Image = Images.Cpctl(spec, facts),
                Command = [ComponentNames.CpctlPath, "operator"],
                Environment = [new("CPCTL_NODE_NAME", NodePlaceholders.NodeName), .. MemoryTuningEnv.Environment],
                Mounts =
                [
                    .. facts.HasComponentCredentials
                        ? [HostMount.Credentials(ComponentNames.Operator), HostMount.File("node", NodeFiles.Paths.NodeIdentityFile)]
                        : new[]
                        {
                            HostMount.File("kubeconfig", NodeFiles.Paths.OperatorKubeconfig),
                            HostMount.File("node", NodeFiles.Paths.NodeIdentityFile),
                            new("pki", NodeFiles.Paths.PkiDirectory),
                        },
                    // Mount the CA and signing keys: the operator signs joining nodes' certificates, and encrypts these keys for them.
                    new("signers", NodeFiles.Paths.SignersDirectory),
                    // Mount the node's revisions, from which the operator recreates a deleted revision Secret.
                    new("revisions", NodeFiles.Paths.RevisionsDirectory, "DirectoryOrCreate"),
                    // This directory holds the file with the temporary etcd's address during bootstrap.
                    new("etcd", Path.GetDirectoryName(NodeFiles.Paths.BootstrapEtcdEndpointFile)!, "DirectoryOrCreate"),
                ],
                Liveness = new("/healthz", HealthPort, Https: false, FailureThreshold: 6, PeriodSeconds: 10),
                GracePeriodSeconds = 10,
                CpuRequest = "50m",
                MemoryRequest = "48Mi",
            }
        );
}
