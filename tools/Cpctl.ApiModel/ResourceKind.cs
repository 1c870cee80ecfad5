using System.Text.Json.Nodes;

namespace Cpctl.ApiModel;

/// <summary>A resource that the API serves.</summary>
/// <param name="Folder">The prefix of its keys in etcd, with a final slash.</param>
public sealed record ResourceKind(string Group, string Kind, string Plural, bool IsNamespaced, string Folder)
{
    public const string Definitions = "customresourcedefinitions";

    /// <summary>Each group's built-in kinds. An asterisk marks those without a namespace.</summary>
    private static readonly (string Group, string Kinds)[] Table =
    [
        ("", "Namespace* Node* PersistentVolume* PersistentVolumeClaim ConfigMap Secret Service ServiceAccount Endpoints Pod Event"),
        ("", "ResourceQuota LimitRange ReplicationController"),
        ("apps", "Deployment DaemonSet ReplicaSet StatefulSet"),
        ("batch", "Job CronJob"),
        ("policy", "PodDisruptionBudget"),
        ("admissionregistration.k8s.io", "ValidatingWebhookConfiguration* ValidatingAdmissionPolicy* ValidatingAdmissionPolicyBinding*"),
        ("admissionregistration.k8s.io", "MutatingWebhookConfiguration* MutatingAdmissionPolicy* MutatingAdmissionPolicyBinding*"),
        ("apiextensions.k8s.io", "CustomResourceDefinition*"),
        ("apiregistration.k8s.io", "APIService*"),
        ("certificates.k8s.io", "CertificateSigningRequest*"),
        ("coordination.k8s.io", "Lease"),
        ("discovery.k8s.io", "EndpointSlice"),
        ("flowcontrol.apiserver.k8s.io", "FlowSchema* PriorityLevelConfiguration*"),
        ("networking.k8s.io", "NetworkPolicy"),
        ("rbac.authorization.k8s.io", "Role RoleBinding ClusterRole* ClusterRoleBinding*"),
        ("scheduling.k8s.io", "PriorityClass*"),
        ("storage.k8s.io", "CSINode* StorageClass* VolumeAttachment*"),
    ];

    public static Dictionary<string, ResourceKind> BuiltIn { get; } =
        Table
            .SelectMany(row => row.Kinds.Split(' ').Select(kind => Of(row.Group, kind.TrimEnd('*'), !kind.EndsWith('*'))))
            .ToDictionary(kind => kind.Plural, StringComparer.Ordinal);

    /// <summary>The served versions, the preferred one first.</summary>
    public IReadOnlyList<string> Versions { get; private init; } = ["v1"];

    /// <summary>The CRD's entry for the version that is stored; null for a built-in kind.</summary>
    public JsonNode? Storage { get; private init; }

    public string StoredApiVersion => ApiVersion((string?)Storage?["name"] ?? "v1");

    /// <summary>The name in messages and in an EncryptionConfiguration.</summary>
    public string FullName => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    public static ResourceKind OfDefinition(JsonObject definition)
    {
        var spec = definition["spec"]!;
        var (group, plural, versions) = ((string)spec["group"]!, (string)spec["names"]!["plural"]!, spec["versions"]!.AsArray());
        return new(group, (string)spec["names"]!["kind"]!, plural, (string?)spec["scope"] == "Namespaced", $"/registry/{group}/{plural}/")
        {
            Versions = [.. versions.Where(version => (bool)version!["served"]!).Select(version => (string)version!["name"]!)],
            Storage = versions.First(version => (bool)version!["storage"]!),
        };
    }

    public string ApiVersion(string version) => Group.Length == 0 ? version : $"{Group}/{version}";

    /// <summary>Returns an object's key, or with an empty name the prefix of a namespace's keys.</summary>
    public string Key(string? ns, string name) => IsNamespaced && ns is not null ? $"{Folder}{ns}/{name}" : Folder + name;

    private static ResourceKind Of(string group, string kind, bool isNamespaced)
    {
        var lower = kind.ToLowerInvariant();
        var plural = lower switch
        {
            "endpoints" => lower,
            [.., 's'] => lower + "es",
            [.. var stem, 'y'] => stem + "ies",
            _ => lower + "s",
        };
        var folder = plural switch
        {
            "nodes" => "minions",
            "services" => "services/specs",
            "endpoints" => "services/endpoints",
            Definitions or "apiservices" => $"{group}/{plural}",
            _ => plural,
        };
        return new(group, kind, plural, isNamespaced, $"/registry/{folder}/");
    }
}
