using Cpctl.NodeLocal;

namespace Cpctl.Pki.Credentials;

/// <summary>The keys and certificates that one component may read.</summary>
/// <param name="Component">The component label of its static pod.</param>
/// <param name="User">The user id that the component runs as.</param>
/// <param name="Files">Maps each path that the component sees below /etc/kubernetes to the source file that is copied there.</param>
internal sealed record ComponentCredentialAllowlist(string Component, int User, IReadOnlyDictionary<string, string> Files)
{
    /// <summary>
    /// Lists the keys and certificates that are copied for each component. The agent is not listed, because it reads the originals.
    /// </summary>
    public static IReadOnlyList<ComponentCredentialAllowlist> All(NodePaths paths) =>
        [
            Of(paths, "etcd", ComponentUserIds.Root, ["pki/etcd/ca.crt", .. Pair("pki/etcd/server"), .. Pair("pki/etcd/peer")]),
            Of(
                paths,
                "kube-apiserver",
                ComponentUserIds.Root,
                [
                    "pki/ca.crt",
                    "pki/front-proxy-ca.crt",
                    "pki/etcd/ca.crt",
                    "pki/sa.pub",
                    "pki/sa.key",
                    .. Pair("pki/apiserver"),
                    .. Pair("pki/apiserver-kubelet-client"),
                    .. Pair("pki/apiserver-etcd-client"),
                    .. Pair("pki/front-proxy-client"),
                ]
            ),
            Of(
                paths,
                "kube-controller-manager",
                ComponentUserIds.ControllerManager,
                ["controller-manager.conf", "pki/ca.crt", "pki/front-proxy-ca.crt", "pki/sa.key", .. Pair("pki/controller-manager")],
                ("pki/cluster-ca.crt", paths.ClusterSigningCertificate),
                ("pki/cluster-ca.key", paths.ClusterSigningKey)
            ),
            Of(
                paths,
                "kube-scheduler",
                ComponentUserIds.Scheduler,
                ["scheduler.conf", "pki/ca.crt", "pki/front-proxy-ca.crt", .. Pair("pki/scheduler")]
            ),
            Of(
                paths,
                "cpctl-operator",
                ComponentUserIds.Root,
                ["operator.conf", "pki/ca.crt", "pki/etcd/ca.crt", .. Pair("pki/operator"), .. Pair("pki/etcd/operator-client")]
            ),
        ];

    private static string[] Pair(string name) => [name + ".crt", name + ".key"];

    private static ComponentCredentialAllowlist Of(
        NodePaths paths,
        string component,
        int user,
        IEnumerable<string> files,
        params (string Name, string Source)[] others
    ) =>
        new(
            component,
            user,
            files
                .Select(file => (Name: file, Source: Path.Combine(paths.KubernetesDirectory, file)))
                .Concat(others)
                .ToDictionary(file => file.Name, file => file.Source, StringComparer.Ordinal)
        );
}
