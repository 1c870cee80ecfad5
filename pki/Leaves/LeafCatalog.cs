using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>Defines every leaf certificate of a node. Only the one in admin.conf has unrestricted API access.</summary>
public static class LeafCatalog
{
    public const string AgentsGroup = "cpctl:agents";
    public const string WorkersGroup = "cpctl:workers";
    public const string OperatorsGroup = "cpctl:operators";

    /// <summary>The administrators' Kubernetes group, which Rbac/administrators.yaml binds to cluster-admin.</summary>
    public const string AdministratorsGroup = "cpctl:cluster-admins";
    internal const string MastersGroup = "system:masters";
    internal const string ControllerManagerUser = "system:kube-controller-manager";
    internal const string SchedulerUser = "system:kube-scheduler";

    private static readonly string[] LocalNames = ["localhost", "127.0.0.1", "::1"];

    /// <param name="settings">Names and lifetimes.</param>
    /// <param name="node">The node that the certificates are for.</param>
    /// <param name="paths">The node's file locations.</param>
    /// <param name="isAdministratorBound">Whether the admin group's ClusterRoleBinding exists (<see cref="AdminRoleBindingMarkerFile"/>).
    /// If not, admin.conf is in system:masters.</param>
    public static IReadOnlyList<LeafSpec> ForControlPlane(
        PkiSettings settings,
        NodeIdentity node,
        NodePaths paths,
        bool isAdministratorBound
    ) =>
        [
            .. ApiServer(settings, node, paths),
            .. Etcd(node, paths),
            Client("controller-manager", ControllerManagerUser, null, paths),
            Client("scheduler", SchedulerUser, null, paths),
            // Make the agent's client certificate valid as a server certificate too, because the agent serves its metrics with it.
            Agent(node, paths) with
            {
                Use = LeafKeyUsage.Client | LeafKeyUsage.Server,
                Names = [node.Name, node.Ip],
            },
            Client("operator", $"cpctl:operator:{node.Name}", OperatorsGroup, paths),
            .. Kubelet(node, paths),
            new LeafSpec
            {
                Name = "admin",
                Issuer = CaKind.Cluster,
                CommonName = "kubernetes-admin",
                Organization = isAdministratorBound ? AdministratorsGroup : MastersGroup,
                Use = LeafKeyUsage.Client,
                Kubeconfig = paths.AdminKubeconfig,
            },
        ];

    /// <summary>
    /// The leaf certificates of a worker. It has no CA keys and requests them from the operator (<c>WorkerCertificateRenewer</c>).
    /// </summary>
    public static IReadOnlyList<LeafSpec> ForWorker(NodeIdentity node, NodePaths paths) => [Agent(node, paths), .. Kubelet(node, paths)];

    /// <summary>The names by which the API server is reached on this node and in the cluster.</summary>
    public static IReadOnlyList<string> ApiServerNames(PkiSettings settings, NodeIdentity node) =>
        [
            .. LocalNames,
            node.Name,
            .. node.Addresses.Split(','),
            EndpointCertificateNames.Host(settings.Endpoint),
            .. Subnets.Of(settings.ServiceSubnet).Select(EndpointCertificateNames.FirstAddress),
            "kubernetes",
            "kubernetes.default",
            "kubernetes.default.svc",
            $"kubernetes.default.svc.{settings.DnsDomain}",
            .. settings.ExtraNames,
        ];

    /// <summary>
    /// Defines the client certificate of a node's agent. On a worker it lasts as long as the CA, because a worker that was offline for long
    /// has no other credential with which to request new certificates. The risk is small: the certificate has few permissions, and the
    /// operator signs nothing for a removed worker.
    /// </summary>
    internal static LeafSpec Agent(NodeIdentity node, NodePaths paths) =>
        node.Role == NodeRole.ControlPlane
            ? Client("agent", $"cpctl:agent:{node.Name}", AgentsGroup, paths)
            : Client("agent", $"cpctl:agent:{node.Name}", WorkersGroup, paths) with
            {
                LivesAsAuthority = true,
                MayCarryUid = true,
            };

    private static IEnumerable<LeafSpec> ApiServer(PkiSettings settings, NodeIdentity node, NodePaths paths) =>
        [
            new LeafSpec
            {
                Name = "apiserver",
                Issuer = CaKind.Cluster,
                CommonName = "kube-apiserver",
                Use = LeafKeyUsage.Server,
                Names = ApiServerNames(settings, node),
                Directory = paths.PkiDirectory,
                IncludeAuthority = true,
            },
            Client("apiserver-kubelet-client", "cpctl:kube-apiserver-kubelet-client", null, paths),
            Client("front-proxy-client", "front-proxy-client", null, paths) with
            {
                Issuer = CaKind.FrontProxy,
            },
            Client("apiserver-etcd-client", "cpctl:kube-apiserver", null, paths) with
            {
                Issuer = CaKind.Etcd,
            },
        ];

    private static IEnumerable<LeafSpec> Etcd(NodeIdentity node, NodePaths paths)
    {
        // etcd's gRPC gateway and peers also use the serving certificate as a client certificate, so it needs both key usages.
        LeafSpec Member(string name) =>
            new()
            {
                Name = $"etcd/{name}",
                Issuer = CaKind.Etcd,
                CommonName = node.Name,
                Use = LeafKeyUsage.Client | LeafKeyUsage.Server,
                Names = [node.Name, node.Ip, .. LocalNames],
                Directory = paths.EtcdPkiDirectory,
            };

        LeafSpec EtcdClient(string name, string user) =>
            Client($"etcd/{name}", user, null, paths) with
            {
                Issuer = CaKind.Etcd,
                Directory = paths.EtcdPkiDirectory,
            };

        return
        [
            Member("server"),
            Member("peer"),
            EtcdClient("healthcheck-client", "cpctl:etcd-healthcheck"),
            EtcdClient("agent-client", "cpctl:agent"),
            EtcdClient("operator-client", "cpctl:operator"),
        ];
    }

    private static IEnumerable<LeafSpec> Kubelet(NodeIdentity node, NodePaths paths) =>
        [
            new LeafSpec
            {
                Name = "kubelet",
                Issuer = CaKind.Cluster,
                CommonName = $"system:node:{node.Name}",
                Organization = "system:nodes",
                Use = LeafKeyUsage.Server,
                Names = [node.Name, node.Ip],
                Directory = paths.KubeletPkiDirectory,
            },
            new LeafSpec
            {
                Name = "kubelet-client",
                Issuer = CaKind.Cluster,
                CommonName = $"system:node:{node.Name}",
                Organization = "system:nodes",
                Use = LeafKeyUsage.Client,
                Directory = paths.KubeletPkiDirectory,
            },
        ];

    private static LeafSpec Client(string name, string user, string? group, NodePaths paths) =>
        new()
        {
            Name = name,
            Issuer = CaKind.Cluster,
            CommonName = user,
            Organization = group,
            Use = LeafKeyUsage.Client,
            Directory = paths.PkiDirectory,
        };
}

/// <summary>The required subject, names and usages of one leaf certificate, and where it is stored.</summary>
public sealed record LeafSpec
{
    /// <summary>
    /// The certificate's name in status and messages: its path under /etc/kubernetes/pki without suffix (apiserver, etcd/peer), or kubelet,
    /// kubelet-client or admin.
    /// </summary>
    public required string Name { get; init; }

    public required CaKind Issuer { get; init; }

    /// <summary>The Kubernetes user name.</summary>
    public required string CommonName { get; init; }

    /// <summary>The Kubernetes group.</summary>
    public string? Organization { get; init; }

    /// <summary>
    /// A second organization (Kubernetes group) that carries the uid of a worker's ControlPlaneNode. It is set only for signing, and is
    /// null when a stored certificate is checked against this spec.
    /// </summary>
    internal string? FurtherOrganization { get; init; }

    /// <summary>Whether the certificate's subject may have a second group with the uid of the node's ControlPlaneNode.</summary>
    internal bool MayCarryUid { get; init; }

    public required LeafKeyUsage Use { get; init; }

    /// <summary>DNS names and IP addresses, mixed; duplicates do not matter.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>
    /// The directory of the certificate's .crt and .key files; null if they are embedded in a kubeconfig (<see cref="Kubeconfig"/>).
    /// </summary>
    public string? Directory { get; init; }

    /// <summary>The path of the kubeconfig in which the certificate and key are embedded; null if they have their own files.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>
    /// Whether the certificate file also includes the CA, so that a joining node can check the served chain against its CA hash.
    /// </summary>
    public bool IncludeAuthority { get; init; }

    /// <summary>
    /// Whether the leaf lasts as long as its CA instead of <c>spec.certificates.leafValidity</c>. Set for a certificate that the node could
    /// not replace after its expiry.
    /// </summary>
    public bool LivesAsAuthority { get; init; }

    public string CertificatePath => Path.Combine(Directory ?? "", FileName + ".crt");

    public string KeyPath => Path.Combine(Directory ?? "", FileName + ".key");

    internal string FileName => Path.GetFileName(Name);
}

/// <summary>The extended key usages of a certificate: client or server authentication.</summary>
[Flags]
public enum LeafKeyUsage
{
    None = 0,
    Client = 1,
    Server = 2,
}
