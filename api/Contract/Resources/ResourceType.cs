using System.Text.Json.Serialization.Metadata;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Where a kind of object lives in the API, and how it is read and written.</summary>
/// <param name="Group">API group; empty for core.</param>
/// <param name="Version">API version, as in <c>v1</c>.</param>
/// <param name="Kind">Kind, as in <c>Secret</c>.</param>
/// <param name="Plural">Resource name in URLs, as in <c>secrets</c>.</param>
/// <param name="Namespaced">Whether objects live in a namespace.</param>
/// <param name="Json">Serializer of one object.</param>
/// <param name="ListJson">Serializer of a list.</param>
public sealed record ResourceType<T>(
    string Group,
    string Version,
    string Kind,
    string Plural,
    bool Namespaced,
    JsonTypeInfo<T> Json,
    JsonTypeInfo<ResourceList<T>> ListJson
)
    where T : class, IKubeObject
{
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

/// <summary>The kinds cpctl reads and writes as records.</summary>
public static class ResourceTypes
{
    public static ResourceType<ControlPlane> ControlPlanes { get; } =
        new(
            OwnApi.Group,
            OwnApi.RequestedVersion,
            "ControlPlane",
            "controlplanes",
            false,
            ApiJson.Default.ControlPlane,
            ApiJson.Default.ResourceListControlPlane
        );

    public static ResourceType<ControlPlaneNode> ControlPlaneNodes { get; } =
        new(
            OwnApi.Group,
            OwnApi.RequestedVersion,
            "ControlPlaneNode",
            "controlplanenodes",
            false,
            ApiJson.Default.ControlPlaneNode,
            ApiJson.Default.ResourceListControlPlaneNode
        );

    public static ResourceType<EtcdBackup> EtcdBackups { get; } =
        new(
            OwnApi.Group,
            OwnApi.RequestedVersion,
            "EtcdBackup",
            "etcdbackups",
            false,
            ApiJson.Default.EtcdBackup,
            ApiJson.Default.ResourceListEtcdBackup
        );

    public static ResourceType<NodePool> NodePools { get; } =
        new(
            OwnApi.Group,
            OwnApi.RequestedVersion,
            "NodePool",
            "nodepools",
            false,
            ApiJson.Default.NodePool,
            ApiJson.Default.ResourceListNodePool
        );

    public static ResourceType<Secret> Secrets { get; } =
        new("", "v1", "Secret", "secrets", true, ApiJson.Default.Secret, ApiJson.Default.ResourceListSecret);

    public static ResourceType<ConfigMap> ConfigMaps { get; } =
        new("", "v1", "ConfigMap", "configmaps", true, ApiJson.Default.ConfigMap, ApiJson.Default.ResourceListConfigMap);

    public static ResourceType<Namespace> Namespaces { get; } =
        new("", "v1", "Namespace", "namespaces", false, ApiJson.Default.Namespace, ApiJson.Default.ResourceListNamespace);

    public static ResourceType<KubeNode> Nodes { get; } =
        new("", "v1", "Node", "nodes", false, ApiJson.Default.KubeNode, ApiJson.Default.ResourceListKubeNode);

    public static ResourceType<Pod> Pods { get; } =
        new("", "v1", "Pod", "pods", true, ApiJson.Default.Pod, ApiJson.Default.ResourceListPod);

    public static ResourceType<Endpoints> Endpoints { get; } =
        new("", "v1", "Endpoints", "endpoints", true, ApiJson.Default.Endpoints, ApiJson.Default.ResourceListEndpoints);

    public static ResourceType<KubeEvent> Events { get; } =
        new("", "v1", "Event", "events", true, ApiJson.Default.KubeEvent, ApiJson.Default.ResourceListKubeEvent);

    public static ResourceType<Lease> Leases { get; } =
        new("coordination.k8s.io", "v1", "Lease", "leases", true, ApiJson.Default.Lease, ApiJson.Default.ResourceListLease);

    public static ResourceType<CertificateSigningRequest> CertificateSigningRequests { get; } =
        new(
            "certificates.k8s.io",
            "v1",
            "CertificateSigningRequest",
            "certificatesigningrequests",
            false,
            ApiJson.Default.CertificateSigningRequest,
            ApiJson.Default.ResourceListCertificateSigningRequest
        );

    public static ResourceType<RoleBinding> RoleBindings { get; } =
        new(
            "rbac.authorization.k8s.io",
            "v1",
            "RoleBinding",
            "rolebindings",
            true,
            ApiJson.Default.RoleBinding,
            ApiJson.Default.ResourceListRoleBinding
        );

    public static ResourceType<RoleBinding> ClusterRoleBindings { get; } =
        new(
            "rbac.authorization.k8s.io",
            "v1",
            "ClusterRoleBinding",
            "clusterrolebindings",
            false,
            ApiJson.Default.RoleBinding,
            ApiJson.Default.ResourceListRoleBinding
        );

    /// <summary>Evictions of one pod: a subresource that is only ever created.</summary>
    public static ResourceType<PodEviction> Evictions(string pod) =>
        new("", "v1", "Eviction", $"pods/{pod}/eviction", true, ApiJson.Default.PodEviction, ApiJson.Default.ResourceListPodEviction);

    /// <summary>Tokens of one ServiceAccount: a subresource that is only ever created.</summary>
    public static ResourceType<TokenRequest> TokenRequests(string serviceAccount) =>
        new(
            "",
            "v1",
            "TokenRequest",
            $"serviceaccounts/{serviceAccount}/token",
            true,
            ApiJson.Default.TokenRequest,
            ApiJson.Default.ResourceListTokenRequest
        );

    public static ResourceType<TokenReview> TokenReviews { get; } =
        new(
            "authentication.k8s.io",
            "v1",
            "TokenReview",
            "tokenreviews",
            false,
            ApiJson.Default.TokenReview,
            ApiJson.Default.ResourceListTokenReview
        );

    public static ResourceType<SubjectAccessReview> SubjectAccessReviews { get; } =
        new(
            "authorization.k8s.io",
            "v1",
            "SubjectAccessReview",
            "subjectaccessreviews",
            false,
            ApiJson.Default.SubjectAccessReview,
            ApiJson.Default.ResourceListSubjectAccessReview
        );

    /// <summary>CustomResourceDefinitions, by their metadata.</summary>
    public static ResourceType<PartialObject> Definitions { get; } =
        Any("apiextensions.k8s.io", "v1", "customresourcedefinitions", isNamespaced: false);

    /// <summary>A kind that cpctl has no record of, or of which it needs none.</summary>
    public static ResourceType<PartialObject> Any(string group, string version, string plural, bool isNamespaced) =>
        new(group, version, "", plural, isNamespaced, ApiJson.Default.PartialObject, ApiJson.Default.ResourceListPartialObject);
}
