using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Where a kind of object lives in the API, and how it is read and written.</summary>
/// <param name="Group">API group; empty for core.</param>
/// <param name="Version">API version, as in <c>v1</c>.</param>
/// <param name="Kind">Kind, as in <c>Secret</c>.</param>
/// <param name="Plural">Resource name in URLs, as in <c>secrets</c>.</param>
/// <param name="Namespaced">Whether objects live in a namespace.</param>
public sealed record ResourceType<T>(string Group, string Version, string Kind, string Plural, bool Namespaced)
    where T : class, IKubeObject
{
    /// <summary>
    /// The JSON serializer context for <typeparamref name="T"/> and lists of it. Type metadata is looked up on first use, because preparing
    /// it for all kinds at startup would take a fifth of the run time of a short CLI command.
    /// </summary>
    public JsonSerializerContext Serializers { get; init; } = ApiJson.Default;

    /// <summary>The JSON serializer for a single object of this kind.</summary>
    public JsonTypeInfo<T> Json => Serializers.Options.GetTypeInfo<T>();

    public string ApiVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>URL path of the collection, or of one object or its subresource.</summary>
    /// <param name="ns">Namespace; null for cluster-scoped kinds and for all namespaces.</param>
    /// <param name="name">Object name; null for the collection.</param>
    /// <param name="subresource">As in <c>status</c>; null for the object itself.</param>
    public string Path(string? ns, string? name = null, string? subresource = null)
    {
        var path = Group.Length == 0 ? $"/api/{Version}" : $"/apis/{Group}/{Version}";
        if (Namespaced && ns is not null)
            path += $"/namespaces/{Uri.EscapeDataString(ns)}";

        path += $"/{Plural}";
        if (name is not null)
            path += $"/{Uri.EscapeDataString(name)}";

        return subresource is null ? path : $"{path}/{subresource}";
    }
}

/// <summary>The API resource types that cpctl reads and writes as typed C# records.</summary>
public static class ResourceTypes
{
    public static ResourceType<ControlPlane> ControlPlanes { get; } =
        new(CpctlApiGroup.Group, CpctlApiGroup.RequestedVersion, "ControlPlane", "controlplanes", false);

    public static ResourceType<ControlPlaneNode> ControlPlaneNodes { get; } =
        new(CpctlApiGroup.Group, CpctlApiGroup.RequestedVersion, "ControlPlaneNode", "controlplanenodes", false);

    public static ResourceType<EtcdBackup> EtcdBackups { get; } =
        new(CpctlApiGroup.Group, CpctlApiGroup.RequestedVersion, "EtcdBackup", "etcdbackups", false);

    public static ResourceType<NodePool> NodePools { get; } =
        new(CpctlApiGroup.Group, CpctlApiGroup.RequestedVersion, "NodePool", "nodepools", false);

    public static ResourceType<Secret> Secrets { get; } = new("", "v1", "Secret", "secrets", true);

    public static ResourceType<ConfigMap> ConfigMaps { get; } = new("", "v1", "ConfigMap", "configmaps", true);

    public static ResourceType<Namespace> Namespaces { get; } = new("", "v1", "Namespace", "namespaces", false);

    public static ResourceType<KubeNode> Nodes { get; } = new("", "v1", "Node", "nodes", false);

    public static ResourceType<Pod> Pods { get; } = new("", "v1", "Pod", "pods", true);

    public static ResourceType<Workload> DaemonSets { get; } = new("apps", "v1", "DaemonSet", "daemonsets", true);

    public static ResourceType<Workload> Deployments { get; } = new("apps", "v1", "Deployment", "deployments", true);

    public static ResourceType<Endpoints> Endpoints { get; } = new("", "v1", "Endpoints", "endpoints", true);

    public static ResourceType<KubeEvent> Events { get; } = new("", "v1", "Event", "events", true);

    public static ResourceType<Lease> Leases { get; } = new("coordination.k8s.io", "v1", "Lease", "leases", true);

    public static ResourceType<CertificateSigningRequest> CertificateSigningRequests { get; } =
        new("certificates.k8s.io", "v1", "CertificateSigningRequest", "certificatesigningrequests", false);

    public static ResourceType<RoleBinding> RoleBindings { get; } =
        new("rbac.authorization.k8s.io", "v1", "RoleBinding", "rolebindings", true);

    public static ResourceType<RoleBinding> ClusterRoleBindings { get; } =
        new("rbac.authorization.k8s.io", "v1", "ClusterRoleBinding", "clusterrolebindings", false);

    /// <summary>The resource type of a pod's eviction subresource, which supports only create.</summary>
    public static ResourceType<PodEviction> Evictions(string pod) => new("", "v1", "Eviction", $"pods/{pod}/eviction", true);

    /// <summary>The resource type of a ServiceAccount's token subresource, which supports only create.</summary>
    public static ResourceType<TokenRequest> TokenRequests(string serviceAccount) =>
        new("", "v1", "TokenRequest", $"serviceaccounts/{serviceAccount}/token", true);

    public static ResourceType<TokenReview> TokenReviews { get; } =
        new("authentication.k8s.io", "v1", "TokenReview", "tokenreviews", false);

    public static ResourceType<SubjectAccessReview> SubjectAccessReviews { get; } =
        new("authorization.k8s.io", "v1", "SubjectAccessReview", "subjectaccessreviews", false);

    /// <summary>The resource type of CustomResourceDefinitions, of which only the metadata is read.</summary>
    public static ResourceType<MetadataOnlyObject> Definitions { get; } =
        Any("apiextensions.k8s.io", "v1", "customresourcedefinitions", isNamespaced: false);

    public static ResourceType<MetadataOnlyObject> NetworkPolicies { get; } =
        Any("networking.k8s.io", "v1", "networkpolicies", isNamespaced: true);

    /// <summary>Describes any resource, for callers that need only its metadata.</summary>
    public static ResourceType<MetadataOnlyObject> Any(string group, string version, string plural, bool isNamespaced) =>
        new(group, version, "", plural, isNamespaced);
}
