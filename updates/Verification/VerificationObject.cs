using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Verification;

/// <summary>A Kubernetes object of any kind that <c>cpctl verify</c> creates for its checks.</summary>
internal sealed record VerificationObject : IKubeObject
{
    public string? ApiVersion { get; set; }

    public string? Kind { get; set; }

    public ObjectMeta Metadata { get; set; } = new();

    public JsonObject? Spec { get; set; }

    public JsonObject? Status { get; set; }

    /// <summary>The role that a role binding refers to; null for other kinds, like <see cref="Subjects"/>.</summary>
    public JsonObject? RoleRef { get; set; }

    public JsonArray? Subjects { get; set; }
}

/// <summary>The resource types that a verification creates and for which cpctl has no dedicated C# type.</summary>
internal static class TestResourceTypes
{
    public static ResourceType<VerificationObject> Pods { get; } = Type("", "v1", "Pod", "pods");

    public static ResourceType<VerificationObject> Services { get; } = Type("", "v1", "Service", "services");

    public static ResourceType<VerificationObject> ServiceAccounts { get; } = Type("", "v1", "ServiceAccount", "serviceaccounts");

    public static ResourceType<VerificationObject> Deployments { get; } = Type("apps", "v1", "Deployment", "deployments");

    public static ResourceType<VerificationObject> ClusterRoleBindings { get; } =
        Type("rbac.authorization.k8s.io", "v1", "ClusterRoleBinding", "clusterrolebindings", namespaced: false);

    public static ResourceType<VerificationObject> AccessReviews { get; } =
        Type("authorization.k8s.io", "v1", "SelfSubjectAccessReview", "selfsubjectaccessreviews", namespaced: false);

    public static VerificationObject New(
        ResourceType<VerificationObject> type,
        string? ns,
        string? name,
        JsonObject? spec,
        IReadOnlyDictionary<string, string>? labels = null
    ) =>
        new()
        {
            ApiVersion = type.ApiVersion,
            Kind = type.Kind,
            Metadata = new ObjectMeta
            {
                Namespace = ns,
                Name = name,
                Labels = labels,
            },
            Spec = spec,
        };

    private static ResourceType<VerificationObject> Type(
        string group,
        string version,
        string kind,
        string plural,
        bool namespaced = true
    ) => new(group, version, kind, plural, namespaced) { Serializers = VerificationJson.Default };
}
