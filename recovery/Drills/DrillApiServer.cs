using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Drills;

/// <summary>
/// The API server of a drill (test restore), which uses the drill's etcd and the backup's encryption keys. It is configured only for
/// reading: it calls no webhook, aggregated API or token issuer, and writes no audit log.
/// </summary>
/// <param name="kmsEndpoints">The endpoints of this node's KMS plugins that the bundle's keys need.</param>
internal sealed class DrillApiServer(string token, DrillFiles files, DrillPorts ports, string address, IReadOnlyList<string> kmsEndpoints)
{
    private static readonly NodePaths Seen = new("/");

    private static readonly string[] Kept =
    [
        "insecure-port",
        "client-ca-file",
        "tls-cert-file",
        "tls-private-key-file",
        "tls-min-version",
        "etcd-cafile",
        "etcd-certfile",
        "etcd-keyfile",
        "etcd-prefix",
        "storage-media-type",
        "encryption-provider-config",
        "service-account-issuer",
        "service-cluster-ip-range",
        "emulated-version",
        "feature-gates",
        "runtime-config",
        "allow-privileged",
        "profiling",
        "endpoint-reconciler-type",
    ];

    /// <summary>
    /// The admission plugins to disable, because they would call the running cluster, or delay readiness until every Secret is readable.
    /// </summary>
    private static readonly string[] NotAdmitting = ["MutatingAdmissionWebhook", "ValidatingAdmissionWebhook", "ServiceAccount"];

    public string PodName { get; } = $"{files.ApiServerContainer}-{token}";

    public Uri Url { get; } = new($"https://127.0.0.1:{ports.ApiServer}");

    /// <param name="manifest">A node's API server manifest, rendered from the settings in the bundle.</param>
    /// <param name="readOnly">The read-only user if the backup is served for reading; null if it is only tested.</param>
    /// <exception cref="InvalidDataException">The manifest does not run kube-apiserver as cpctl renders it.</exception>
    public string Manifest(string manifest, ReadOnlyApiUser? readOnly = null) =>
        new DrillPod(
            PodName,
            files.ApiServerContainer,
            [
                (files.OnNode(files.Node.Credentials(ComponentNames.ApiServer)), Seen.KubernetesDirectory),
                (files.OnNode(files.Node.EncryptionConfigDirectory), Seen.EncryptionConfigDirectory),
                .. kmsEndpoints.Select(KmsEndpoint.Directory).Distinct(StringComparer.Ordinal).Select(directory => (directory, directory)),
                .. readOnly is null ? [] : new[] { (files.OnNode(files.Access), ReadOnlyApiUser.SeenDirectory) },
            ],
            readOnly
        ).Manifest(
            manifest,
            ComponentNames.ApiServer,
            Kept,
            [
                "--bind-address=127.0.0.1",
                $"--secure-port={ports.ApiServer}",
                $"--advertise-address={address}",
                $"--etcd-servers=https://127.0.0.1:{ports.EtcdClient}",
                .. readOnly is null ? ["--authorization-mode=RBAC"] : ReadOnlyApiUser.Flags,
                $"--service-account-key-file={Path.Combine(Seen.PkiDirectory, "sa.pub")}",
                $"--service-account-signing-key-file={Path.Combine(Seen.PkiDirectory, "sa.key")}",
                // Disable the watch cache, which would load and hold every object although few are read.
                "--watch-cache=false",
                $"--disable-admission-plugins={string.Join(',', NotAdmitting)}",
            ]
        );
}
