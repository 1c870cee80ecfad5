using System.Text;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Etcd.Database;

/// <summary>
/// The etcd keys under which API servers store objects, with the default --etcd-prefix. A constant that ends in a slash, a dash or a colon
/// is a prefix, followed by [NAMESPACE/]NAME. <see cref="ResourceKey"/> parses any key. Source: kube-apiserver's
/// default_storage_factory_builder.go.
/// </summary>
public static class WellKnownEtcdKeys
{
    public const string Root = EtcdPrefix.Default + "/";

    public const string Secrets = Root + "secrets/";
    public const string ConfigMaps = Root + "configmaps/";
    public const string History = ConfigMaps + "cpctl-system/history";
    public const string StatusCopy = ConfigMaps + "cpctl-system/status-copy";
    public const string Pods = Root + "pods/";
    public const string Events = Root + "events/";
    public const string Leases = Root + "leases/";
    public const string Nodes = Root + "minions/";
    public const string CsiNodes = Root + "csinodes/";
    public const string ClusterRoles = Root + "clusterroles/";
    public const string ClusterRoleBindings = Root + "clusterrolebindings/";
    public const string CertificateSigningRequests = Root + "certificatesigningrequests/";
    public const string CustomResourceDefinitions = Root + "apiextensions.k8s.io/customresourcedefinitions/";
    public const string ApiServices = Root + "apiregistration.k8s.io/apiservices/";

    /// <summary>The key prefix under which API servers register their addresses, each with an etcd lease.</summary>
    public const string ApiServerAddresses = Root + "masterleases/";

    /// <summary>The leader-election Leases of kube-controller-manager and kube-scheduler.</summary>
    public const string ComponentLeases = Leases + "kube-system/";

    /// <summary>The leader-election Leases of cpctl's operators.</summary>
    public const string OperatorLeases = Leases + $"{WellKnownNames.SystemNamespace}/";

    /// <summary>The heartbeat Leases of kubelets.</summary>
    public const string NodeLeases = Leases + "kube-node-lease/";

    /// <summary>The etcd key of the Service default/kubernetes, through which pods reach the API server.</summary>
    public const string KubernetesService = Root + "services/specs/default/kubernetes";
    public const string KubernetesEndpoints = Root + "services/endpoints/default/kubernetes";
    public const string KubernetesEndpointSlice = Root + "endpointslices/default/kubernetes";

    /// <summary>The etcd key of the ControlPlane object. It and cpctl's other custom resources are stored as JSON.</summary>
    public const string ControlPlane = Root + "cpctl.dev/controlplanes/cluster";
    public const string ControlPlaneNodes = Root + "cpctl.dev/controlplanenodes/";
    public const string EtcdBackups = Root + "cpctl.dev/etcdbackups/";

    /// <summary>The etcd key that names the holder of the virtual IP. cpctl writes it, not an API server.</summary>
    public const string VirtualAddress = "cpctl.dev/virtual-ip";

    /// <summary>The etcd keys and prefixes of the ConfigMap, Pods and Secrets that cpctl uses to adopt or eject a cluster.</summary>
    public static IReadOnlyList<string> HandOver { get; } =
    [
        $"{ConfigMaps}{WellKnownNames.SystemNamespace}/adoption",
        $"{Pods}{WellKnownNames.SystemNamespace}/cpctl-task-",
        $"{Secrets}{WellKnownNames.SystemNamespace}/cpctl-task-",
    ];

    /// <summary>The key prefix of the Secrets that hold the control plane's revisions; the revision's number follows it.</summary>
    public const string Revisions = Secrets + $"{WellKnownNames.SystemNamespace}/revision-";

    /// <summary>The key of the Secret with the cluster's CA and signing keys, encrypted to each control-plane node.</summary>
    public const string Signers = Secrets + $"{WellKnownNames.SystemNamespace}/{WellKnownNames.SignersSecret}";

    /// <summary>Whether the key equals <paramref name="expected"/>.</summary>
    public static bool Is(ReadOnlySpan<byte> key, string expected) => Ascii.Equals(key, expected);

    /// <summary>Whether the key starts with <paramref name="beginning"/>.</summary>
    public static bool IsBelow(ReadOnlySpan<byte> key, string beginning) =>
        key.Length >= beginning.Length && Ascii.Equals(key[..beginning.Length], beginning);
}
